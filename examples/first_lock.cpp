/* first_lock.cpp - does some work under a lock in a file, while nobody else does.
 *
 *     first_lock FILE LOCK */
#include <ddblock/ddblock.hpp>
#include <iostream>

using namespace std::chrono_literals;

constexpr auto lease = 10s;
constexpr auto longest_wait = 1min;
constexpr auto longest_step = 2s;

int main(int argc, char **argv)
{
    if (argc != 3) {
        std::cerr << "usage: " << argv[0] << " FILE LOCK\n";
        return 64;
    }
    try {
        auto store = ddblock::store::file(argv[1]); // or dynamodb("locks"), memory()
        ddblock::client client(store, ddblock::client_options().lease(lease));
        auto lock = client.acquire_within(argv[2], longest_wait);

        for (int step = 1; step <= 3; step++) {
            lock.ensure(longest_step); // throws unless the lock will outlast the step
            std::cout << "step " << step << ", token " << lock.token() << '\n';
        }
        lock.release(); // throws if the lock was lost
    } catch (const ddblock::error &error) {
        std::cerr << error.what() << '\n';
        return 1;
    }
    return 0;
}
