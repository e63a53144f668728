/* client.pml - one process of ours, step for step as in src/core.
 *
 * Each step is one event of machine_step: a reply, a missing reply, or a wake-up. Where the code
 * decides by chance, by a caller's patience or by a backoff, the model allows every choice: quit
 * says that a limit has been reached or that the caller gives up. */

/* How a lock was lost. */
#define LOSS_NONE 0
#define LOSS_LEASE_ENDED 1
#define LOSS_REFUSED 2

/* The results of a release. */
#define TOLD_RELEASED 1
#define TOLD_LOST 2
#define TOLD_IN_DOUBT 3
#define TOLD_FAILED 4

/* The result of a step; act() carries it out. */
#define DO_NOTHING 0
#define DO_ACQUIRE 1
#define DO_TAKE_OVER 2
#define DO_RENEW 3
#define DO_RELEASE 4
#define DO_SWEEP 5
#define DO_GIVE_UP 6
#define DO_FINISH 7
#define DO_END 8
#define DO_RESET 9

/* Chosen before a step; 0 between steps. */
byte outcome;
bool quit;
byte todo;
byte answer; /* of DO_FINISH */

inline find_own(with_guid)
{
    found = GUIDS;
    for (j : 0 .. GUIDS - 1) {
        if
        :: with_guid != 0 && C.guid[j] == with_guid -> found = j
        :: else
        fi
    }
}

inline drop_newest()
{
    if
    :: !(C.count == GUIDS && C.last_doubted) ->
        C.count = C.count - 1;
        C.guid[C.count] = 0;
        C.left[C.count] = 0
    :: else
    fi
}

inline doubt_newest()
{
    C.last_doubted = (C.count == GUIDS);
    if
    :: IS_CLOSED(c) -> C.ghosts_left = GHOST_LIFE
    :: else
    fi
}

/* Entry x is confirmed. The time from which it was dated is in the deadline by now. */
inline keep_only(x)
{
    j = C.guid[x];
    for (k : 0 .. GUIDS - 1) {
        C.guid[k] = 0;
        C.left[k] = 0
    }
    C.guid[0] = j;
    C.last_doubted = 0;
    C.count = 1
}

inline unobserve()
{
    C.observing = 0;
    C.wait = 0;
    C.seen_guid = 0;
    C.seen_token = 0
}

/* The program is told that it may run. */
inline begin_run()
{
#if ONCE
    begun = (begun < 2 -> begun + 1 : 2);
#if CHECK & NOT_AGAIN
    assert(ONCE == 1 || begun <= 1);
    assert(ONCE == 2 || !item.done);
#endif
#endif
    skip
}

inline told_clear()
{
#if ONCE
    C.told.done = 0;
#endif
    C.told.kind = 0;
    C.told.guid = 0;
    C.told.token = 0;
    C.told.live = 0
}

inline send(kind)
{
    C.under_way = kind;
#ifdef MUTANT_WAIT_FROM_SEND
    C.sent_ago = WAIT;
#endif
#if CALM
    if
    :: calm ->
        C.polled = 1;
        calm_requests++;
        assert(calm_requests <= CALM_REQUESTS_MAX)
    :: else
    fi
#endif
}

/* The item is ours by the write of entry x. If that lease has ended, we take the lock over from
 * ourselves. */
inline acquire_written(x)
{
    if
    :: IS_CLOSED(c) ->
        unobserve();
        MOVE(HELD)
    :: !IS_CLOSED(c) && C.left[x] > 0 ->
        C.deadline = C.left[x];
        C.token = C.told.token;
        keep_only(x);
        unobserve();
        begin_run();
        MOVE(HELD)
    :: else ->
        C.seen_guid = C.guid[x];
        C.seen_token = C.told.token;
#ifndef MUTANT_LATE_NOT_SETTLED
        keep_only(x);
#endif
        C.observing = 1;
        C.wait = 0;
        todo = DO_TAKE_OVER
    fi
}

/* Somebody holds it, fail-open: the wait continues while guid and token stay the same. */
inline observe_holder()
{
    if
#ifdef MUTANT_WAIT_NOT_RESTARTED
    :: C.observing
#else
    :: C.observing && C.told.guid != 0 && C.seen_guid == C.told.guid && C.seen_token == C.told.token
#endif
    :: else ->
#ifdef MUTANT_WAIT_FROM_SEND
        C.wait = C.sent_ago
#else
        C.wait = WAIT
#endif
    fi;
    C.observing = 1;
    C.seen_guid = C.told.guid;
    C.seen_token = C.told.token;
    MOVE(WAITING)
}

/* The item was received: refused by it, or read. */
inline wait_handle_item()
{
    find_own(C.told.guid);
    if
#if ONCE
    :: C.told.done && !(found < GUIDS && C.told.live) -> todo = DO_GIVE_UP
    :: C.told.done && found < GUIDS && C.told.live -> acquire_written(found)
    :: !C.told.done && (C.told.kind == ABSENT || (C.told.kind == OPEN && !C.told.live)) ->
#else
    :: C.told.kind == ABSENT || (!IS_CLOSED(c) && C.told.kind == OPEN && !C.told.live) ->
#endif
        unobserve();
        todo = DO_ACQUIRE
    :: else ->
        if
        :: (C.told.kind == CLOSED_ITEM) != IS_CLOSED(c) -> todo = DO_GIVE_UP
        :: (C.told.kind == CLOSED_ITEM) == IS_CLOSED(c) && found < GUIDS ->
#ifdef MUTANT_OWN_DATED_FROM_NOW
            C.left[found] = LIFE;
#endif
            acquire_written(found)
        :: (C.told.kind == CLOSED_ITEM) == IS_CLOSED(c) && found == GUIDS && IS_CLOSED(c) ->
            MOVE(DELAYED)
        :: else -> observe_holder()
        fi
    fi
}

/* What the reply shows about the guid that was sent last. */
inline update_own_guids()
{
    if
    :: C.state == POLLING || outcome == APPLIED || outcome == BARE_REFUSED
    :: C.state != POLLING && (outcome == REFUSED || outcome == FOUND) ->
        if
        :: C.told.guid != C.guid[C.count - 1] -> drop_newest()
        :: else
        fi
    :: C.state == ACQUIRING && outcome == FAILED -> drop_newest()
    :: else -> doubt_newest()
    fi
}

inline acquire_reply()
{
    update_own_guids();
    if
    :: quit -> todo = DO_GIVE_UP
    :: !quit && (outcome == IN_DOUBT || outcome == FAILED) -> MOVE(DELAYED)
    :: !quit && outcome == APPLIED ->
#ifdef MUTANT_DEADLINE_FROM_REPLY
        C.left[C.count - 1] = LIFE;
#endif
        found = C.count - 1;
        acquire_written(found)
    :: !quit && outcome == BARE_REFUSED -> MOVE(READING_BACK); send(READ)
    :: else -> wait_handle_item()
    fi
}

inline lose(how)
{
#if CHECK & NEVER_ROBBED
    assert(how == LOSS_LEASE_ENDED || C.broken || (REGAINS && C.deadline == 0));
#endif
    C.loss = how;
    C.deadline = 0;
    MOVE(LOST)
}

/* A renewal names the token too. During a running lease the token cannot be another one. It is
 * not checked for a ghost, or if the lock was lost meanwhile. A past token is 0 here: see
 * tidy.pml. */
#if REGAINS && !defined(MUTANT_REGAINED_BY_GUID)
#define RENEWED_TOKEN (C.token != 0 -> C.token : TOKEN_NEVER)
#define IS_ANOTHERS_TOKEN (C.deadline == 0 && (C.token == 0 || C.told.token != C.token))
#else
#define RENEWED_TOKEN 0
#define IS_ANOTHERS_TOKEN false
#endif

inline handle_renewal(x)
{
    if
    :: C.left[x] > C.deadline -> C.deadline = C.left[x]
    :: else
    fi;
    keep_only(x);
    MOVE(HELD)
}

inline hold_reply()
{
    find_own(C.told.guid);
    if
    :: outcome == APPLIED ->
        found = C.count - 1;
#ifdef MUTANT_DEADLINE_FROM_REPLY
        C.left[found] = LIFE;
#endif
        handle_renewal(found)
    :: outcome == BARE_REFUSED -> MOVE(CHECKING); send(READ)
    :: outcome == REFUSED || outcome == FOUND -> /* is the item still ours? */
        if
        :: found == GUIDS || C.told.kind != OPEN || !C.told.live || IS_ANOTHERS_TOKEN ->
            lose(LOSS_REFUSED)
        :: else ->
#ifdef MUTANT_OWN_DATED_FROM_NOW
            C.left[found] = LIFE;
#endif
            handle_renewal(found)
        fi
    :: outcome == FAILED && C.state == RENEWING -> drop_newest(); MOVE(HELD)
    :: else ->
#ifdef MUTANT_SET_NOT_KEPT
        drop_newest();
#else
        doubt_newest();
#endif
        MOVE(HELD)
    fi
}

#define RELEASE_TIME_IS_OVER (!IS_CLOSED(c) && !C.giving_back && C.deadline == 0)

inline retry_release()
{
    if
    :: quit || RELEASE_TIME_IS_OVER ->
        todo = DO_FINISH;
        answer = (C.release_doubt -> TOLD_IN_DOUBT : TOLD_FAILED)
    :: else -> MOVE(RELEASE_WAIT)
    fi
}

/* The release was refused, with or without the item. */
inline release_refused()
{
    todo = DO_FINISH;
    if
    :: !C.release_doubt -> answer = TOLD_LOST
    :: C.release_doubt && IS_CLOSED(c) ->
        answer = (outcome != FAILED && C.told.kind == ABSENT -> TOLD_RELEASED : TOLD_IN_DOUBT)
    :: else ->
#ifdef MUTANT_RELEASED_AFTER_DEADLINE
        answer = TOLD_RELEASED
#else
        answer = (C.deadline > 0 -> TOLD_RELEASED : TOLD_IN_DOUBT)
#endif
    fi
}

/* The release after an acquisition was given up, or of a lost lock. */
inline handle_cleanup_reply()
{
    if
    :: C.giving_back && (outcome == IN_DOUBT || outcome == FAILED) -> retry_release()
    :: else -> todo = DO_FINISH; answer = TOLD_LOST
    fi
}

inline release_reply()
{
    if
    :: C.giving_back || C.loss != LOSS_NONE -> handle_cleanup_reply()
    :: else ->
        C.release_doubt = (C.release_doubt || outcome == IN_DOUBT);
        if
        :: outcome == APPLIED -> todo = DO_FINISH; answer = TOLD_RELEASED
        :: outcome == BARE_REFUSED -> MOVE(CONFIRMING); send(READ)
        :: outcome == REFUSED || outcome == FOUND || C.state == CONFIRMING -> release_refused()
        :: else -> retry_release()
        fi
    fi
}

#ifdef MUTANT_GIVE_BACK_NOT_SWEPT
#define UNCONFIRMED (answer == TOLD_IN_DOUBT)
#else
#define UNCONFIRMED (answer == TOLD_IN_DOUBT || answer == TOLD_FAILED)
#endif
#if defined(MUTANT_NO_SWEEP)
#define MUST_SWEEP false
#define SWEPT true
#elif defined(MUTANT_SWEEP_JUDGED_AT_REPLY)
#define MUST_SWEEP (C.ghosts_left > 0)
#define SWEPT (C.ghosts_left == 0)
#else
#define MUST_SWEEP (UNCONFIRMED || !C.sent_late)
#define SWEPT (C.sent_late)
#endif

inline sweep_reply()
{
    if
    :: outcome != IN_DOUBT && outcome != FAILED && SWEPT -> todo = DO_END
    :: else -> MOVE(SWEEP_WAIT)
    fi
}

/* The outcome of the request under way. The deadline is compared first. */
inline handle()
{
    if
    :: C.under_way == TAKE_OVER && (outcome == REFUSED || outcome == BARE_REFUSED) ->
        unobserve() /* the observed version is gone: start a new observation */
    :: else
    fi;
    C.under_way = 0;
    C.reply = 0;
    C.repeats = 0;
    if
    :: HOLDS(c) && !IS_CLOSED(c) && C.deadline == 0 && !REGAINS -> lose(LOSS_LEASE_ENDED)
    :: else
    fi;
    if
    :: C.state == ACQUIRING || C.state == READING_BACK || C.state == POLLING -> acquire_reply()
    :: C.state == RENEWING || C.state == CHECKING -> hold_reply()
    :: C.state == RELEASING || C.state == CONFIRMING -> release_reply()
    :: C.state == SWEEPING -> sweep_reply()
    :: else -> assert(C.state == LOST)
    fi;
    told_clear();
    outcome = 0;
    quit = 0
}

inline send_release()
{
    send((IS_CLOSED(c) -> RELEASE_CLOSED : RELEASE));
    C.sent_late = (C.ghosts_left == 0);
    for (k : 0 .. GUIDS - 1) {
        C.left[k] = 0
    }
}

inline add_guid()
{
    if
    :: C.count < GUIDS ->
        C.guid[C.count] = FRESH_GUID;
        C.left[C.count] = (IS_CLOSED(c) -> 0 : LIFE);
        C.count = C.count + 1
    :: else -> /* the newest is sent again, and keeps its time */
        C.repeats = 1;
#ifdef MUTANT_REPEAT_DATED_FROM_REPEAT
        C.left[C.count - 1] = LIFE;
#endif
        skip
    fi
}

inline give_up()
{
#if !REMEMBERS
    unobserve();
#endif
    if
#ifdef MUTANT_NOTHING_GIVEN_BACK
    :: true -> todo = DO_END
#else
    :: C.count == 0 -> todo = DO_END
#endif
    :: else ->
        C.giving_back = 1;
        todo = DO_RELEASE
    fi
}

inline finish()
{
#if CHECK & TOLD_THE_TRUTH
    if
    :: answer == TOLD_RELEASED -> assert(C.freed)
    :: answer == TOLD_LOST && !C.giving_back && C.loss != LOSS_LEASE_ENDED ->
        assert(C.token == 0 || C.token != item.token || !item.live)
    :: else
    fi;
#endif
    /* Fail-closed: continues to delete what the table has not confirmed, and what a ghost may
     * have written after a release that was sent before the last ghost was gone. */
    if
    :: IS_CLOSED(c) && UNCONFIRMED -> C.ghosts_left = GHOST_LIFE
    :: else
    fi;
    if
    :: IS_CLOSED(c) && MUST_SWEEP -> MOVE(SWEEP_WAIT); todo = DO_NOTHING
    :: else -> todo = DO_END
    fi
}

/* The machine has ended. */
inline end()
{
#if CHECK & NO_ORPHAN
    if
    :: IS_CLOSED(c) ->
        name_set(c);
        assert(item.kind != CLOSED_ITEM || !(r_mine & BIT(item.guid)));
        for (k : 0 .. GHOST_SLOTS - 1) {
            assert(ghost[k].kind != ACQUIRE_CLOSED || ghost[k].who != c)
        }
    :: else
    fi;
#endif
    MOVE(ENDED);
    todo = DO_RESET
}

/* The client may start again. It knows nothing of earlier locks, except the holder that it
 * observed; its own ghosts are strangers now. */
inline reset()
{
    j = C.seen_guid;
    k = C.seen_token;
    found = C.wait;
    c_code {
        memset(&now.cl[Pours->c], 0, sizeof(now.cl[0]));
        FOR_GHOSTS(if (spook->who == Pours->c) { spook->who = NOBODY; })
    };
#if REMEMBERS
    if
    :: j != 0 ->
        C.observing = 1;
        C.seen_guid = j;
        C.seen_token = k;
        C.wait = found
    :: else
    fi
#endif
}

/* Carries out the result of the step. */
inline act()
{
    if
    :: todo == DO_GIVE_UP -> give_up()
    :: todo == DO_FINISH -> finish()
    :: else
    fi;
    if
    :: todo == DO_END -> end()
    :: else
    fi;
    if
    :: todo == DO_ACQUIRE ->
        MOVE(ACQUIRING);
        send((IS_CLOSED(c) -> ACQUIRE_CLOSED : ACQUIRE))
    :: todo == DO_TAKE_OVER -> MOVE(ACQUIRING); send(TAKE_OVER)
    :: todo == DO_RENEW -> MOVE(RENEWING); send(RENEW)
    :: todo == DO_RELEASE -> MOVE(RELEASING); send_release()
    :: todo == DO_SWEEP ->
        MOVE(SWEEPING);
        send_release()
    :: todo == DO_RESET -> reset()
    :: else
    fi;
    if
    :: todo == DO_ACQUIRE || todo == DO_TAKE_OVER || todo == DO_RENEW -> add_guid()
    :: else
    fi;
    todo = DO_NOTHING;
    answer = 0
}

/* The guids that the request under way names: those that were in the set before its own was
 * added. */
inline name_set_sent(x)
{
    name_set(x);
    if
    :: cl[x].under_way == RENEW && !cl[x].repeats ->
        r_mine = r_mine & ~BIT(cl[x].guid[cl[x].count - 1])
    :: else
    fi
}

/* The request under way is executed by the table. */
inline execute_live(bare)
{
    r_kind = C.under_way;
    r_who = c;
    r_fresh = (C.count > 0 -> C.guid[C.count - 1] : 0);
    r_guid = C.seen_guid;
    r_token = (C.state == RENEWING -> RENEWED_TOKEN : C.seen_token);
    name_set_sent(c);
#if ONCE
    r_own = ((r_mine & BIT(C.seen_guid)) != 0);
    r_marks = (C.under_way == RELEASE && C.marks);
    if
    :: r_marks -> r_token = (C.token != 0 -> C.token : TOKEN_NEVER)
    :: else
    fi;
#endif
    execute();
    if
    :: applied ->
        C.reply = APPLIED;
        C.told.token = (ACQUIRES(C.under_way) -> item.token : 0)
    :: !applied && C.under_way != READ && (bare || item.kind == ABSENT) ->
        C.reply = BARE_REFUSED
    :: else ->
        C.reply = (C.under_way == READ -> FOUND : REFUSED);
        C.told.kind = item.kind;
        C.told.guid = item.guid;
        C.told.token = item.token;
        C.told.live = item.live;
#if ONCE
        C.told.done = item.done;
#endif
    fi
}

#if STALE
inline execute_stale()
{
    C.reply = FOUND;
    C.told.kind = old.kind;
    C.told.guid = old.guid;
    C.told.token = old.token;
    C.told.live = old.live;
#if ONCE
    C.told.done = old.done;
#endif
}
#endif

/* The request under way is not executed yet, and becomes a ghost. */
inline haunt()
{
    ghost[LAST_GHOST].kind = C.under_way;
    ghost[LAST_GHOST].who = (CLOSED || BREAKS -> c : NOBODY);
    ghost[LAST_GHOST].fresh = (WRITES_GUID(C.under_way) -> C.guid[C.count - 1] : 0);
    ghost[LAST_GHOST].seen_guid = (C.under_way == TAKE_OVER -> C.seen_guid : 0);
    ghost[LAST_GHOST].seen_token = (C.under_way == TAKE_OVER -> C.seen_token : 0);
    name_set_sent(c);
    ghost[LAST_GHOST].mine = (NAMES_SET(C.under_way) -> r_mine : 0);
#if ONCE
    ghost[LAST_GHOST].own = (C.under_way == TAKE_OVER && (r_mine & BIT(C.seen_guid)) != 0);
    ghost[LAST_GHOST].marks = (C.under_way == RELEASE && C.marks);
    if
    :: ghost[LAST_GHOST].marks -> ghost[LAST_GHOST].seen_token = C.token
    :: else
    fi;
#endif
    skip
}

#define MAY_QUIT \
    (C.state == ACQUIRING || C.state == READING_BACK || C.state == POLLING || \
     C.state == RELEASING || C.state == CONFIRMING)
#define IS_UNEXECUTED (C.under_way && !C.reply)
#define IS_WRITING (C.under_way && C.under_way != READ)
#define MAY_HAUNT (GHOSTS > 0 && IS_WRITING && !C.reply && ghost[LAST_GHOST].kind == 0)
#define IS_IDLE (C.state == IDLE && !IS_HANDED(c))
#define IS_OPEN_AND_HELD (C.state == HELD && !IS_CLOSED(c) && C.deadline > 0)
#define IS_LAPSED (C.state == HELD && !IS_CLOSED(c) && C.deadline == 0)

#if TRANSFERS
/* The exported lock: the token, the deadline, and the whole set with its times. */
inline handle_export()
{
    MOVE(ENDED);
    C.state = IDLE;
#ifdef MUTANT_EXPORT_OF_ONE_GUID
    for (k : 1 .. GUIDS - 1) {
        C.guid[k] = 0;
        C.left[k] = 0
    }
    C.count = 1;
    C.last_doubted = 0;
#endif
    C.handed = 1
}

inline adopt()
{
#ifdef MUTANT_ADOPTED_DATED_ANEW
    C.deadline = LIFE;
#endif
    C.handed = 0;
    MOVE(HELD)
}
#endif

proctype ours(byte c)
{
    do
    :: atomic {
        if
        /* The table carries out the request, … */
        :: d_step { IS_UNEXECUTED -> execute_live(false); skip }
#if BARE
        :: d_step { IS_UNEXECUTED && IS_WRITING && FAULTY -> execute_live(true); skip }
#endif
#if DOUBLED
        :: MAY_HAUNT && FAULTY ->
            d_step { haunt() };
            d_step { execute_live(false); skip }
#endif
#if STALE
        :: d_step { IS_UNEXECUTED && C.state == POLLING && FAULTY -> execute_stale() }
#endif
        /* … and its reply arrives, late or never. */
        :: C.under_way && (C.reply || FAULTY) ->
            if
            :: C.reply -> outcome = C.reply
            :: FAULTY && (C.under_way == READ || (FAILED_REPLIES && !C.reply)) -> outcome = FAILED
            :: FAULTY && IS_WRITING -> outcome = IN_DOUBT
            :: FAULTY && MAY_HAUNT -> outcome = IN_DOUBT; d_step { haunt() }
            fi;
            if
            :: !MUST_QUIT
            :: MAY_QUIT && (FAULTY || MUST_QUIT) -> quit = true
            fi;
            d_step { handle(); skip }
        :: IS_IDLE && STARTS -> todo = DO_ACQUIRE
#if WAIT_LISTS
        :: d_step { IS_IDLE && STARTS -> MOVE(WAIT_LISTED) }
        :: d_step { (IS_IDLE || C.state == WAIT_LISTED) && STARTS -> MOVE(DELAYED) } /* others go first */
        :: IS_IDLE -> todo = DO_END
        :: C.state == WAIT_LISTED && GOES_ON -> todo = DO_ACQUIRE
        :: C.state == WAIT_LISTED && GIVES_UP -> todo = DO_END
#endif
        /* Waiting. */
        :: C.state == WAITING && C.wait == 0 && GOES_ON -> todo = DO_TAKE_OVER
        :: d_step { C.state == WAITING && POLLS -> MOVE(POLLING); send(READ) }
        :: C.state == WAITING && FAULTY -> todo = DO_ACQUIRE /* the next attempt */
        :: (C.state == WAITING || C.state == DELAYED) && GIVES_UP -> todo = DO_GIVE_UP
        :: d_step {
            C.state == DELAYED && GOES_ON ->
            if
            :: C.observing && C.wait == 0 -> todo = DO_TAKE_OVER
            :: C.observing && C.wait > 0 -> MOVE(POLLING); send(READ)
            :: else -> todo = DO_ACQUIRE
            fi
        }
        /* Holding. */
        :: IS_OPEN_AND_HELD && RENEWS -> todo = DO_RENEW
#if REGAINS
        :: IS_LAPSED && RENEWS -> todo = DO_RENEW
#endif
#ifdef MUTANT_REGAINED_UNASKED
        :: d_step { IS_LAPSED -> C.deadline = LIFE }
#endif
        :: (IS_OPEN_AND_HELD || (C.state == HELD && IS_CLOSED(c))) && RELEASES -> todo = DO_RELEASE
#if ONCE
        :: IS_OPEN_AND_HELD && RELEASES -> C.marks = 1; todo = DO_RELEASE
        :: d_step {
            C.state == LOST && !C.under_way && C.loss == LOSS_LEASE_ENDED ->
            C.marks = 1;
            answer = TOLD_LOST;
            todo = DO_RELEASE
        }
#endif
        /* After a take-over it may be given up before it is reported to the program. */
        :: IS_OPEN_AND_HELD && RELEASES -> C.giving_back = 1; todo = DO_RELEASE
        :: d_step {
            HOLDS(c) && !IS_CLOSED(c) && RELEASES &&
            (C.deadline == 0 || (C.deadline <= 2 * DRIFT && FAULTY)) ->
            lose(LOSS_LEASE_ENDED)
        }
#if BREAKS && CLOSED
        /* The heartbeat of a fail-closed lock, as one step: it writes nothing. */
        :: d_step {
            C.state == HELD && IS_CLOSED(c) ->
            name_set(c);
            if
            :: item.kind != CLOSED_ITEM || !(r_mine & BIT(item.guid)) -> lose(LOSS_REFUSED)
            :: else
            fi
        }
#endif
        :: d_step {
            C.state == LOST && !C.under_way ->
            answer = TOLD_LOST;
            todo = (C.loss == LOSS_LEASE_ENDED -> DO_RELEASE : DO_FINISH)
        }
#if TRANSFERS
        /* The machine ends; another process continues at any later time, or too late. */
        :: d_step { IS_OPEN_AND_HELD || (C.state == HELD && IS_CLOSED(c)) -> handle_export() }
        :: d_step { IS_HANDED(c) && (IS_CLOSED(c) || C.deadline > 0) -> adopt() }
        :: IS_HANDED(c) && !IS_CLOSED(c) && C.deadline == 0 -> todo = DO_END
#endif
        /* Releasing. */
        :: C.state == RELEASE_WAIT && !RELEASE_TIME_IS_OVER -> todo = DO_RELEASE
        :: d_step {
            C.state == RELEASE_WAIT && (FAULTY || RELEASE_TIME_IS_OVER) ->
            answer = (C.release_doubt -> TOLD_IN_DOUBT : TOLD_FAILED);
            todo = DO_FINISH
        }
        :: C.state == SWEEP_WAIT && SWEEPS -> todo = DO_SWEEP
#if CRASHES
        :: !IS_IDLE && FAULTY ->
            if
            :: true
            :: MAY_HAUNT -> d_step { haunt() }
            fi;
            d_step { unobserve() };
            todo = DO_RESET
#endif
        fi;
        d_step { act(); skip };
        d_step { TIDY; TELL check(); skip }
    }
    od
}
