#include "files/market/recording.hpp"

#include "market/bars/timeframe.hpp"
#include "files/bar_rows.hpp"
#include "files/market/depth_file.hpp"
#include "files/market/tick_file.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

struct BarSource {
  BarSource(const fs::path& file, std::optional<QuoteSide> side, VenueId venue, ProductId product, const std::string& timeframe,
            const TableOptions& words)
      : rows(file, side, words), length(bars::Timeframe::parse(timeframe)) {
    bar.venue = venue;
    bar.product = product;
    bar.timeframe = timeframe;
    bar.final = true;
    bar.of = side == QuoteSide::bid ? BarOf::bid : side == QuoteSide::ask ? BarOf::ask : BarOf::trades;
    const bars::Bucket first = length.bucket_of(0);
    if (const std::int64_t apart = rows.usual_length_ns().value_or(0); apart > 0 && apart != first.end - first.start)
      throw TextFileError(file.string() + ": the bars are " + std::to_string(apart / ns_per_s) +
                          " s apart, which does not match the timeframe " + timeframe);
  }

  std::optional<Message> next() {
    do {
      if (!rows.next(row)) return std::nullopt;
    } while (!row.priced);
    bar.opened_at = row.at;
    bar.closed_at = bar.received_at = {length.bucket_of(bar.opened_at.ns).end};
    try {
      bar.open = price_of(row.prices[0], false);
      bar.high = price_of(row.prices[1], false);
      bar.low = price_of(row.prices[2], false);
      bar.close = price_of(row.prices[3], false);
    } catch (const DecimalError& error) {
      throw TextFileError(rows.where() + ": " + error.what());
    }
    bar.volume = volume_of(row.volume);
    return bar;
  }

 private:
  BarRows rows;
  bars::Timeframe length;
  BarRow row;
  MarketBar bar;
};

bool holds_quotes(const fs::path& file, const TableOptions& words) {
  return TableFile(file, bar_table, words).column("bid_open").has_value();
}

}  // namespace

Time received_at(const Message& message) {
  return visit_message(
      []<class M>(const M& body) -> Time {
        if constexpr (requires { body.received_at; }) return body.received_at;
        else return {};
      },
      message);
}

Recording tick_recording(const fs::path& file, VenueId venue, ProductId product, bool negative_prices, const TableOptions& words) {
  return [rows = std::make_shared<TickFile>(file, negative_prices, words), venue, product]() -> std::optional<Message> {
    const auto named = [&](auto tick) -> std::optional<Message> {
      if (!rows->next(tick)) return std::nullopt;
      tick.venue = venue;
      tick.product = product;
      return tick;
    };
    return rows->quotes() ? named(QuoteTick{}) : named(TradeTick{});
  };
}

Recording depth_recording(const fs::path& file, VenueId venue, ProductId product) {
  return [rows = std::make_shared<DepthFile>(file, DepthFile::Streams::all), venue, product]() -> std::optional<Message> {
    const auto kind = rows->next();
    if (!kind) return std::nullopt;
    const auto named = [&](auto message) -> Message {
      message.venue = venue;
      message.product = product;
      return message;
    };
    switch (*kind) {
      case DepthFile::Kind::update: return named(rows->update());
      case DepthFile::Kind::snapshot: return named(rows->snapshot());
      case DepthFile::Kind::trade: return named(rows->trade());
      case DepthFile::Kind::quote: return named(rows->quote());
    }
    return std::nullopt;
  };
}

std::vector<Recording> bar_recordings(const fs::path& file, VenueId venue, ProductId product, const std::string& timeframe,
                                      const TableOptions& words) {
  const auto source = [&](std::optional<QuoteSide> side) -> Recording {
    return [bars = std::make_shared<BarSource>(file, side, venue, product, timeframe, words)] { return bars->next(); };
  };
  if (!holds_quotes(file, words)) return {source(std::nullopt)};
  return {source(QuoteSide::bid), source(QuoteSide::ask)};
}

Recording merged(std::vector<Recording> recordings) {
  struct Head {
    Recording from;
    std::optional<Message> message;
  };
  auto heads = std::make_shared<std::vector<Head>>();
  for (Recording& recording : recordings) {
    auto first = recording();
    heads->push_back({std::move(recording), std::move(first)});
  }
  return [heads]() -> std::optional<Message> {
    Head* earliest = nullptr;
    for (Head& head : *heads)
      if (head.message && (!earliest || received_at(*head.message) < received_at(*earliest->message))) earliest = &head;
    if (!earliest) return std::nullopt;
    auto message = std::move(earliest->message);
    earliest->message = earliest->from();
    return message;
  };
}

}  // namespace tally
