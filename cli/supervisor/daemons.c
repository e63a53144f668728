/* daemons.c - decides whether an orphan belongs to the command's tree or is a daemon. */
#include "supervisor/daemons.h"

bool sessions_have(const struct sessions *sessions, pid_t session)
{
    unsigned count = sessions->count;

    for (unsigned i = 0; i < count && i < SESSIONS_MAX; i++) {
        if (sessions->ids[i] == session) {
            return true;
        }
    }
    return false;
}

bool sessions_add(struct sessions *sessions, pid_t session)
{
    unsigned index;

    if (sessions_have(sessions, session)) {
        return true;
    }
    index = sessions->count++; /* atomic, because ddblock and the keeper may both be adding */
    if (index < SESSIONS_MAX) {
        sessions->ids[index] = session;
    }
    return index < SESSIONS_MAX;
}

bool orphan_is_in_tree(const struct daemons *daemons, pid_t session, uint64_t birth)
{
    bool spared = daemons->spared_after != 0 && birth > daemons->spared_after;

    return sessions_have(&daemons->remembered, session) ||
           (!daemons->listed && !spared && !sessions_have(&daemons->known, session) &&
            !sessions_have(&daemons->inner, session));
}

void daemons_spare_after(struct daemons *daemons, uint64_t birth)
{
    if (birth > daemons->spared_after) {
        daemons->spared_after = birth;
    }
}

int daemons_look(struct daemons *daemons, const pid_t *orphans, size_t count)
{
    unsigned known = 0;

    /* The list of known daemons is overwritten without being cleared first, because ddblock may be
     * reading it. */
    for (size_t i = 0; i < count && known < SESSIONS_MAX; i++) {
        if (sessions_have(&daemons->seen, orphans[i])) {
            daemons->known.ids[known++] = orphans[i];
        }
    }
    daemons->known.count = known;
    daemons->seen.count = 0;
    for (size_t i = 0; i < count; i++) {
        (void)sessions_add(&daemons->seen, orphans[i]);
    }
    return known < count ? SECOND_LOOK_MS : LOOK_MS;
}
