/* tree_search.c - finds the processes of a tree in /proc, and the daemons among its orphans. */
#include "supervisor/tree_search.h"

#include <errno.h>

/* The bounds of a walk, which keeps each level's children on the stack. */
enum { WALK_DEPTH_MAX = 32, WALK_WIDTH_MAX = 64 };

/* An empty table, which callers of membership_of pass if they have not read all of /proc. */
static const struct process_table no_table;

pid_t tree_session(const struct tree *tree)
{
    struct process_entry self = {0};

    if (tree->session != 0) {
        return tree->session;
    }
    return process_entry_read(process_table_self(), &self) ? self.session : 0;
}

static bool is_tree_session(const struct tree *tree, const struct process_table *table,
                            pid_t session)
{
    for (size_t i = 0; i < table->count; i++) {
        if (table->entries[i].membership != OUTSIDE && table->entries[i].session == session) {
            return true;
        }
    }
    return sessions_have(&tree->daemons.remembered, session);
}

/* The group rules out a pid that was reused. If /proc is that of an outer PID namespace, the
 * messenger is not recognised, and ends with the tree at the latest. */
static bool is_messenger(const struct tree *tree, const struct process_entry *process)
{
    return process->pid == tree->messenger && process->group == tree->keeper;
}

/* Returns OUTSIDE, OWN or INNER for a process, given the memberships found so far for its parent
 * and the other processes in the table. */
static int membership_of(const struct tree *tree, const struct process_table *table,
                         const struct process_entry *process, const struct process_entry *parent,
                         pid_t own_session)
{
    if (is_messenger(tree, process)) {
        return OUTSIDE;
    }
    if (process->parent == tree->root) {
        /* ddblock may have children from before its exec, such as a tee(1) for its output. */
        bool is_older = tree->root != tree->keeper &&
                        (process->start < tree->start ||
                         (process->start == tree->start && process->pid < tree->keeper));

        return !is_older && (process->session == own_session ||
                             orphan_is_in_tree(&tree->daemons, process->session,
                                               process_entry_birth(process)) ||
                             is_tree_session(tree, table, process->session))
                   ? OWN
                   : OUTSIDE;
    }
    if (parent == NULL || parent->membership == OUTSIDE) {
        return OUTSIDE;
    }
    if (is_keeper(parent)) {
        return process->session == own_session || is_tree_session(tree, table, process->session)
                   ? INNER
                   : OUTSIDE;
    }
    return parent->membership;
}

void tree_find(const struct tree *tree, struct process_table *table)
{
    const struct process_entry *self;
    pid_t own_session;
    bool found;

    process_table_read(table);
    self = process_table_find(table, process_table_self());
    found = tree->root > 0 && self != NULL;
    table->complete = table->complete && found;
    own_session = found && tree->session == 0 ? self->session : tree->session;
    while (found) {
        found = false;
        for (size_t i = 0; i < table->count; i++) {
            struct process_entry *process = &table->entries[i];

            if (process->membership == OUTSIDE) {
                process->membership = membership_of(
                    tree, table, process, process_table_find(table, process->parent), own_session);
                found = found || process->membership != OUTSIDE;
            }
        }
    }
    process_table_keep_members(table);
}

static void walk_below(struct walk *walk, const struct process_entry *parent, int depth)
{
    pid_t children[WALK_WIDTH_MAX];
    size_t count =
        depth < WALK_DEPTH_MAX ? process_newest_children(parent, children, WALK_WIDTH_MAX) : 0;

    walk->partial = walk->partial || depth == WALK_DEPTH_MAX || count == WALK_WIDTH_MAX;
    for (size_t i = 0; i < count; i++) {
        struct process_entry child = {0};

        if (process_entry_read(children[i], &child) && child.parent == parent->pid) {
            child.membership =
                membership_of(walk->tree, &no_table, &child, parent, walk->own_session);
            if (child.membership == OUTSIDE) {
                if (walk->inner_orphans != NULL && is_keeper(parent)) {
                    (void)sessions_add(walk->inner_orphans, child.session);
                }
                continue;
            }
            walk->stopped = walk->stopped || child.state == 'T';
            if (child.state != 'T' && !process_entry_signal(&child, walk->signal)) {
                walk->refused = walk->partial = true;
            } else if (!process_entry_has_ended(&child)) {
                walk->ran = walk->ran || is_running(&child);
                walk->awake = walk->awake || is_awake(&child);
                walk_below(walk, &child, depth + 1);
            }
        }
        walk->pid_sum += (uint64_t)children[i];
    }
}

static void walk_from_root(struct walk *walk)
{
    struct process_entry root = {.pid = walk->tree->root};

    walk->own_session = tree_session(walk->tree);
    walk_below(walk, &root, 0);
    /* A walk that found nothing is partial, because some kernels do not list children. */
    walk->partial = walk->partial || walk->pid_sum == 0;
}

struct walk tree_walk(const struct tree *tree, int signal)
{
    struct walk walk = {.tree = tree, .signal = signal};

    walk_from_root(&walk);
    return walk;
}

void tree_spare_inner_orphans(struct tree *tree)
{
    walk_from_root(&(struct walk){.tree = tree, .inner_orphans = &tree->daemons.inner});
}

/* True if the session's leader is in the tree, as a shell started by su(1) is, or if that cannot be
 * determined. Otherwise the leader is an orphan or has ended, and the session may be a daemon's. */
static bool is_led_by_tree(const struct tree *tree, pid_t session, pid_t own_session)
{
    struct process_entry process = {.parent = session};

    for (int depth = 0; depth < WALK_DEPTH_MAX; depth++) {
        if (!process_entry_read(process.parent, &process)) {
            return depth > 0 || (errno != ENOENT && errno != ESRCH);
        }
        if (process.parent == tree->root) {
            return process.session == own_session;
        }
    }
    return true;
}

bool tree_root_has_member(const struct tree *tree)
{
    const struct process_entry root = {.pid = tree->root};
    pid_t children[TREE_DAEMONS_MAX];
    size_t count = process_newest_children(&root, children, TREE_DAEMONS_MAX);
    pid_t own_session = tree_session(tree);

    for (size_t i = 0; i < count; i++) {
        struct process_entry child = {0};

        if (process_entry_read(children[i], &child) && child.parent == root.pid &&
            membership_of(tree, &no_table, &child, &root, own_session) != OUTSIDE) {
            return true;
        }
    }
    return false;
}

bool tree_command_lives(const struct tree *tree)
{
    struct process_entry command = {0};

    return process_entry_read(tree->command, &command) && command.parent == tree->root &&
           !process_entry_has_ended(&command);
}

/* A stopped orphan cannot become a known daemon. It may have been frozen with the tree, and must
 * then be continued with it. */
static bool may_be_daemon(const struct tree *tree, const struct process_entry *orphan,
                          pid_t own_session)
{
    return orphan->session != own_session &&
           (orphan->state != 'T' ||
            !orphan_is_in_tree(&tree->daemons, orphan->session, process_entry_birth(orphan))) &&
           !is_led_by_tree(tree, orphan->session, own_session);
}

int tree_look_for_daemons(struct tree *tree)
{
    pid_t found[TREE_DAEMONS_MAX]; /* first the keeper's children, then the daemons' sessions */
    struct process_entry process = {.pid = tree->root};
    size_t children = process_newest_children(&process, found, TREE_DAEMONS_MAX);
    size_t count = 0;
    pid_t own_session;

    if (children == 1 && found[0] == tree->command) {
        return daemons_look(&tree->daemons, found, 0);
    }
    if (children == 0) {
        return LOOK_MS;
    }
    own_session = tree_session(tree);
    for (size_t i = 0; i < children; i++) {
        if (process_entry_read(found[i], &process) && may_be_daemon(tree, &process, own_session)) {
            found[count++] = process.session;
        }
    }
    /* If the command has died meanwhile, the orphans may be its children rather than daemons, so
     * they are not recorded. */
    return tree_command_lives(tree) ? daemons_look(&tree->daemons, found, count) : LOOK_MS;
}
