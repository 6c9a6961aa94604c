#include "syncer/follow/follower.hpp"
