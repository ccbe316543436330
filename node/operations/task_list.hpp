// The tasks of one status report, with a bounded number of rows for each code.
#pragma once

#include <algorithm>
#include <map>

#include "node/core/alert_causes.hpp"

namespace tally {

class TaskList {
 public:
  void add(HealthProblem task) {
    auto& [count, last] = codes_[task.code];
    if (++count > rows_per_code_max) return void(++tasks_[last].more);
    last = tasks_.size();
    tasks_.push_back(std::move(task));
  }

  void add(ProblemCode code, std::string_view subject, Phrase text, Phrase remedy) {
    add(problem_of(code, std::move(text), std::string(subject), std::move(remedy)));
  }

  bool is_full(Code code) const {
    const auto found = codes_.find(std::string(text_of(code)));
    return found != codes_.end() && found->second.first >= rows_per_code_max;
  }

  bool has_warning(Code code, std::string_view subject) const {
    return std::ranges::any_of(tasks_, [&](const HealthProblem& task) {
      return task.code == code && task.subject == subject && task.severity != "info";
    });
  }

  void append_to(std::vector<HealthProblem>& tasks) const {
    for (HealthProblem task : tasks_) {
      const std::string more = task.more > 0 ? " (and " + std::to_string(task.more) + " more)" : "";
      task.text += more;
      if (!task.plain_text.empty()) task.plain_text += more;
      tasks.push_back(std::move(task));
    }
  }

 private:
  std::vector<HealthProblem> tasks_;
  std::map<std::string, std::pair<std::size_t, std::size_t>> codes_;  // the number of tasks, and the index of the last listed one
};

}  // namespace tally
