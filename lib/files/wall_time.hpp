// wall_time(), for the readers of files and the layers above them.
#pragma once

#include "persistence/wall_time.hpp"
