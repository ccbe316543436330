#include "app/setup/backup_question.hpp"

#include "app/backup/backup_folder.hpp"
#include "app/setup/prompt.hpp"
#include "node/core/failure.hpp"

namespace tally {

std::string ask_for_backup_folder(const DataDirectory& data, const std::string& given, bool interactive) {
  std::string folder;
  answer_question({"--backup", "Folder for automatic backups (its full path on another disk, or none)", "none"}, given,
                  interactive, [&](const std::string& typed) {
                    if (typed == "none" || typed == "no") return;
                    if (given.empty() && typed.find('/') == std::string::npos)
                      throw BadRequest("type a path such as /media/ada/disk/tally, or none");
                    folder = prepare_backup_folder(data, typed);
                  });
  return folder;
}

}  // namespace tally
