/* given_back.pml - a takeover that is given back: the next program that works under the lock still
 * learns that a holder has died. docs/protocol.md, "Giving a takeover back".
 *
 * A write is one step, and its reply may be lost. An acquiring write may also be applied at any
 * later time, or never. Leases have no length: a client can take over from any holder that has
 * stopped believing. Instead of a guid and a token, the item has the number of its last writer, and
 * each client knows whether the version that it observed still stands. */

#ifndef CLIENTS
#define CLIENTS 3
#endif

mtype = { RELEASED, GIVEN_BACK, HELD };
mtype = { IDLE, SENT, UNUSED, WORKING, GIVING_UP };

mtype lease = RELEASED;
byte writer = CLIENTS; /* CLIENTS: a process that is gone */
bool needs_repair;     /* a program has died while it worked, and none has been told since */

mtype state[CLIENTS] = IDLE;
mtype seen[CLIENTS] = RELEASED; /* the lease of the version that it observed */
bool stands[CLIENTS];           /* no acquisition has replaced that version */
bool pending[CLIENTS];          /* its acquiring write may still be applied */

#define TAKES_OVER(c) (seen[c] != RELEASED)
#define BELIEVES(c) (state[c] == SENT || state[c] == UNUSED || state[c] == WORKING)
#define HAS_EXPIRED (writer == CLIENTS || !BELIEVES(writer))

#ifdef MUTANT_ACQUIRED_AS_RELEASED
#define MAY_ACQUIRE (lease != HELD)
#else
#define MAY_ACQUIRE (lease == RELEASED)
#endif
#ifdef MUTANT_GIVER_TAKEN_FOR_DEAD
#define MAY_TAKE_OVER(c) (stands[c] && lease != RELEASED)
#else
#define MAY_TAKE_OVER(c) (stands[c] && (lease == HELD || (lease == GIVEN_BACK && seen[c] == lease)))
#endif

/* The client starts again, and no longer recognises its earlier writes. */
inline forget()
{
    writer = (writer == c -> CLIENTS : writer);
    state[c] = IDLE
}

inline apply()
{
    if
    :: (TAKES_OVER(c) -> MAY_TAKE_OVER(c) : MAY_ACQUIRE) ->
        /* A client that saw a holder will report it as dead. */
        assert(seen[c] != HELD || lease == HELD);
        for (i : 0 .. CLIENTS - 1) {
            stands[i] = false
        }
        i = 0;
        lease = HELD;
        writer = (state[c] == IDLE -> CLIENTS : c)
    :: else
    fi;
    pending[c] = false
}

inline release(is_unused)
{
    if
#ifdef MUTANT_GIVEN_BACK_AS_RELEASED
    :: writer == c -> lease = RELEASED
#else
    :: writer == c -> lease = (is_unused && TAKES_OVER(c) -> GIVEN_BACK : RELEASED)
#endif
    :: else
    fi;
    forget()
}

proctype client(byte c)
{
    byte i;

end:
    do
    :: d_step {
        state[c] == IDLE && !pending[c] && (lease != HELD || HAS_EXPIRED) ->
        seen[c] = lease;
        stands[c] = true;
        pending[c] = true;
        state[c] = SENT
    }
    :: d_step { pending[c] -> apply(); skip }
    :: d_step { pending[c] -> pending[c] = false } /* the request is lost */
    :: d_step { state[c] == SENT && !pending[c] && writer == c -> state[c] = UNUSED }
    /* No reply came, the group has failed, or the call was cancelled while it settled. */
    :: d_step { state[c] == SENT || state[c] == UNUSED -> state[c] = GIVING_UP }
    :: d_step { state[c] == GIVING_UP -> release(true) }
    :: d_step {
        state[c] == UNUSED ->
        assert(writer == c && lease == HELD);
        assert(TAKES_OVER(c) || !needs_repair);
        needs_repair = false;
        state[c] = WORKING
    }
    :: d_step { state[c] == WORKING -> release(false) }
    :: d_step { /* it dies */
        state[c] != IDLE ->
        needs_repair = (needs_repair || state[c] == WORKING);
        forget()
    }
    od
}

init
{
    byte c;

    atomic {
        for (c : 0 .. CLIENTS - 1) {
            run client(c)
        }
    }
}
