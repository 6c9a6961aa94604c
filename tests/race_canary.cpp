// Contains a deliberate data race. scripts/test.sh runs this program and fails unless
// ThreadSanitizer reports the race.
#include <thread>

int main() {
  int count = 0;
  std::thread other([&count] { ++count; });
  ++count;
  other.join();
  return count == 2 ? 0 : 1;
}
