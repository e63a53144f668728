/* state_test.c - ddblock_lock_state while another thread releases the lock. */
#include <pthread.h>

#include "library/engine/fixture.h"

static _Thread_local ddblock_lock *release_at_unlock;

int __real_pthread_mutex_unlock(pthread_mutex_t *mutex);
int __wrap_pthread_mutex_unlock(pthread_mutex_t *mutex);

/* Does what a thread would do that has waited for the mutex in order to release the lock. */
int __wrap_pthread_mutex_unlock(pthread_mutex_t *mutex)
{
    ddblock_lock *lock = release_at_unlock;
    int result = __real_pthread_mutex_unlock(mutex);

    if (lock != NULL) {
        release_at_unlock = NULL;
        ddblock_release_start(lock);
    }
    return result;
}

TEST_WITH(a_release_during_the_call_is_not_a_loss, in_memory, tear_down)
{
    struct fixture *f = *state;
    ddblock_state after;

    f->client = open_client(f->store, DDBLOCK_FAIL_OPEN, 600000, 200000);
    f->lock = acquire_lock(f->client, &f->id);
    release_at_unlock = f->lock;
    assert_int_equal(ddblock_lock_state(f->lock, NULL), DDBLOCK_STATE_HELD);

    after = ddblock_lock_state(f->lock, NULL);
    assert_true(after == DDBLOCK_STATE_RELEASING || after == DDBLOCK_STATE_RELEASED);
}
