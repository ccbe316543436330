#include "files/rows_out.hpp"

#include <boost/json.hpp>
#include <iostream>

namespace tally {

RowsOut::RowsOut(const std::filesystem::path& file, Form form, const std::vector<std::string>& columns) : form_(form) {
  if (!file.empty()) file_.emplace(file);
  if (form_ == Form::json) out() << "{\"columns\":[";
  for (const std::string& column : columns) {
    if (&column != &columns.front()) out() << ',';
    if (form_ == Form::json) out() << boost::json::serialize(boost::json::string(column));
    else out() << column;
  }
  out() << (form_ == Form::json ? "],\"rows\":[" : "\n");
}

std::ostream& RowsOut::out() { return file_ ? file_->stream() : std::cout; }

void RowsOut::put(const RowCell& cell) {
  if (form_ == Form::csv) out() << cell.text;
  else if (cell.text.empty()) out() << "null";
  else if (cell.number) out() << cell.text;
  else out() << boost::json::serialize(boost::json::string(cell.text));
}

void RowsOut::row(const std::vector<RowCell>& cells) {
  if (form_ == Form::json) out() << (first_ ? "[" : ",[");
  first_ = false;
  for (const RowCell& cell : cells) {
    if (&cell != &cells.front()) out() << ',';
    put(cell);
  }
  out() << (form_ == Form::json ? ']' : '\n');
}

void RowsOut::finish() {
  if (form_ == Form::json) out() << "]}\n";
  if (!file_) {
    if (!std::cout.flush()) throw std::runtime_error("cannot write to standard output. Check the free disk space, or the "
        "program that reads the output");
    return;
  }
  file_->finish();
  file_->commit();
}

}  // namespace tally
