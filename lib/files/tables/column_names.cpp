// The column names that each kind of input table may have.
//
// A row of a *_columns table has the standard name, its space-separated aliases in order of preference, and true if the column is
// numeric. Aliases are normalized by name_key(), which drops accented letters: "Eröffnung" is "erffnung". A final * matches any
// suffix. A *_needs table lists alternative sets of required columns.
#include "files/tables/column_names.hpp"

#include <algorithm>

namespace tally {
namespace {

constexpr KnownColumn bar_columns[] = {
    {"open",
     "o openprice openingprice opening first priceopen erffnung eroeffnung erffnungskurs anfang ouverture ouv apertura abertura "
     "pning ppning startkurs bnen 始値 开盘价 开盘 открытие otwarcie 1open 1aopen* pxopen 24hopen* adjopen al 시가 開盤價",
     true},
    {"high",
     "h highprice max maximum dayhigh hoch hchst hoechst hchstkurs tageshoch haut plushaut mximo maximo massimo hy hgst hgsta "
     "hoogste 高値 最高价 最高 максимум najwyzszy najwyszy mxima maxima pricehigh 2high 2ahigh* pxhigh 24hhigh* adjhigh yksek "
     "고가 最高價",
     true},
    {"low",
     "l lowprice min minimum daylow tief tiefst tiefstkurs tagestief bas plusbas mnimo minimo lav lgst lgsta laagste 安値 最低价 "
     "最低 минимум najnizszy najniszy mnima minima pricelow 3low 3alow* pxlow 24hlow* adjlow dk 저가 最低價",
     true},
    {"close",
     "c closeprice closingprice closelast last lastprice latest price schluss schlu schlusskurs schlukurs letzter kurs clture "
     "cloture dernier cierre ltimo ultimo chiusura fechamento slutt sluttkurs slutkurs siste sist senast slot 終値 收盘价 收盘 "
     "закрытие zamkniecie zamknicie priceclose 4close 4aclose* pxlast closingprice* imdi 종가 收盤價 adjclose",
     true},
    {"volume",
     "vol v volumen volym volum totalvolume tradedvolume volumetraded volumebtc volume* tickvol tickvolume 出来高 成交量 объем "
     "wolumen 5volume 6volume pxvolume sharestraded totaltradedquantity 거래량",
     true},
    {"bid_open", "openbid bido", true},
    {"bid_high", "highbid bidh", true},
    {"bid_low", "lowbid bidl", true},
    {"bid_close", "closebid bidc", true},
    {"bid_size", "bidvolume", true},
    {"ask_open", "openask asko", true},
    {"ask_high", "highask askh", true},
    {"ask_low", "lowask askl", true},
    {"ask_close", "closeask askc", true},
    {"ask_size", "askvolume", true},
    {"symbol", "ticker instrument pair market product sym productid stock tic tscode"},
};
constexpr std::string_view bar_needs[] = {"open high low close",
                                          "bid_open bid_high bid_low bid_close ask_open ask_high ask_low ask_close"};

constexpr KnownColumn tick_columns[] = {
    {"price", "lastprice last tradeprice p px", true},
    {"size", "amount qty quantity lastsize tradesize volume vol basevolume q s", true},
    {"bid", "bidprice bidpx b", true},
    {"ask", "askprice askpx offer a", true},
    {"bid_size", "bidvolume bidqty bidvol", true},
    {"ask_size", "askvolume askqty askvol", true},
    {"exchange", ""},
    {"conditions_hex", ""},
    {"suspicious", ""},
    {"flags", ""},
    {"symbol", "ticker instrument pair market product sym productid"},
};
constexpr std::string_view tick_needs[] = {"price size", "bid ask"};

constexpr KnownColumn fill_columns[] = {
    {"symbol", "ticker instrument pair market product productid asset security wertpapier verdipapir"},
    {"side",
     "buysell buyorsell transactiontype tradeside tradetype action direction type bs isbuyer transcode operation richtung art "
     "sens"},
    {"qty",
     "quantity executed executedqty filledqty filledquantity fillqty filled size shares units quantitytransacted amount volume "
     "noofshares menge anzahl stck antall antal",
     true},
    {"price",
     "tradeprice tprice fillprice filledprice executionprice avgprice averageprice averagefilledprice avgfillprice "
     "priceattransaction spotpriceattransaction priceshare px kurs preis",
     true},
    {"fee", "ibcommission commfee commission comm* fees feescomm feesand* tradingfee gebhr gebhren provision courtage kurtasje",
     true},
    {"currency",
     "currencyprimary pricefeetotalunit pricecurrency spotpricecurrency quotecurrency quoteasset currencypriceshare ccy whrung "
     "valuta"},
    {"fee_currency", "ibcommissioncurrency commissionasset commissioncurrency feecoin feeasset"},
    {"multiplier", "contractmultiplier contractsize pointvalue", true},
    {"trade_id", "execid executionid ibexecid transactionid dealid deal ticket id"},
    {"fill_id", ""},
    {"order_id", "iborderid order orderno ordernumber"},
    {"account_id", "clientaccountid account accountnumber portfolio"},
    {"strategy_id", "strategy"},
    {"proceeds", "trademoney notionalvalue", true},
    {"total", "amount quoteqty quotequantity", true},
    {"detail", "levelofdetail datadiscriminator activitytype"},
};
constexpr std::string_view fill_needs[] = {"symbol qty price side", "symbol qty price fee"};

constexpr KnownColumn equity_columns[] = {
    {"equity",
     "accountequity totalequity netliquidation netliquidationvalue netliq netassetvalue nav portfoliovalue accountvalue "
     "totalvalue marketvalue balance total value kapital verdi worth",
     true},
};
constexpr std::string_view equity_needs[] = {"equity"};

constexpr KnownColumn weight_columns[] = {{"subscription", "subscriptionid"}, {"weight", "weights share gewicht vekt", true}};
constexpr std::string_view weight_needs[] = {"subscription weight"};

constexpr KnownColumn chain_columns[] = {
    {"ts_utc", "timestamp datetime quotetime quotedatetime"},
    {"file_date", "quotedate"},
    {"expiry", "expiration expirationdate expirydate"},
    {"strike", "strikeprice", true},
    {"right", "callput putcall cp optiontype type"},
    {"bid_close", "bid bidprice", true},
    {"ask_close", "ask askprice", true},
    {"bid_size", "", true},
    {"ask_size", "", true},
    {"close", "last lastprice", true},
    {"volume", "vol", true},
    {"open_interest", "openint oi", true},
    {"implied_volatility", "impliedvol iv", true},
    {"delta", "", true},
    {"gamma", "", true},
    {"vega", "", true},
    {"theta", "", true},
    {"rho", "", true},
    {"market", "exchange"},
    {"date", ""},
    {"kind", ""},
};
constexpr std::string_view chain_needs[] = {"expiry strike right", "file_date", "market date kind", "ts_utc close"};

std::string lower_cyrillic(std::string_view name) {
  std::string text(name);
  for (std::size_t i = 1; i < text.size(); ++i) {
    const auto second = static_cast<unsigned char>(text[i]);
    if (text[i - 1] != '\xD0' || second < 0x90 || second > 0xAF) continue;
    if (second >= 0xA0) text[i - 1] = '\xD1';
    text[i] = static_cast<char>(second < 0xA0 ? second + 0x20 : second - 0x20);
  }
  return text;
}

}  // namespace

const TableKind bar_table{"bars", bar_columns, bar_needs, true};
const TableKind tick_table{"ticks", tick_columns, tick_needs, true};
const TableKind fill_table{"fills", fill_columns, fill_needs, true};
const TableKind equity_table{"equity", equity_columns, equity_needs, true};
const TableKind weight_table{"weights", weight_columns, weight_needs, false, "", true};
const TableKind chain_table{"chain", chain_columns, chain_needs, false, "ts_utc file_date expiry date"};
const TableKind plain_table{"table", {}, {}};

const std::string_view time_names =
    "tsutc bucketstartutc timestamp datetime dateandtime datetimeutc dateutc gmttime utctime opentime opentimeutc "
    "transactiontime "
    "createdat executedat executiontime transacttime tradetime starttime timeperiodstart windowstart tsevent unix unixtime "
    "unixtimestamp "
    "unixtimems timestampms epoch beginsat localtime date day tradedate tradingday reportdate exchangedate dtyyyymmdd "
    "activitydate datum "
    "dato fecha data jour 日付 日期 дата time t hour zeit uhrzeit tid klokkeslett hora heure ora start время";

std::string name_key(std::string_view name) {
  std::string key;
  bool has_non_ascii = false;
  for (const char c : name) {
    has_non_ascii |= (c & 0x80) != 0;
    if (c >= 'A' && c <= 'Z')
      key += static_cast<char>(c + 32);
    else if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'))
      key += c;
  }
  return key.empty() && has_non_ascii ? lower_cyrillic(name) : key;
}

// Returns the index of `key` in the space-separated `names`, or npos.
std::size_t index_in_name_list(std::string_view names, std::string_view key) {
  for (std::size_t place = 0; !names.empty(); ++place) {
    const std::size_t end = std::min(names.find(' '), names.size());
    const std::string_view name = names.substr(0, end);
    if (name == key || (name.ends_with('*') && key.starts_with(name.substr(0, name.size() - 1)))) return place;
    names.remove_prefix(std::min(end + 1, names.size()));
  }
  return std::string_view::npos;
}

}  // namespace tally
