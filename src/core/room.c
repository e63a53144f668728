/* room.c - the part of a machine that a held lock can do without. */
#include <assert.h>

#include "core/machine_parts.h"

void machine_give_room(struct machine *machine, struct machine_room *room)
{
    assert(machine->room == NULL);
    *room = (struct machine_room){0};
    machine->room = room;
    guid_set_move(&machine->mine, room->guids, GUIDS_MAX);
}

struct machine_room *machine_take_room(struct machine *machine)
{
    struct machine_room *room = machine->room;

    if (room == NULL || machine->state != STATE_HELD || !machine->announced ||
        machine->mine.count > 1) {
        return NULL;
    }
    guid_set_move(&machine->mine, machine->few_guids, GUIDS_FEW);
    machine->room = NULL;
    return room;
}

/* A request that is known to have failed leaves nothing to remember. */
bool machine_wants_room(const struct machine *machine, const struct event *event)
{
    return machine->room == NULL && event->kind == EVENT_REPLY &&
           event->outcome->kind != OUTCOME_APPLIED && event->outcome->kind != OUTCOME_FAILED;
}

const struct record *machine_seen(const struct machine *machine)
{
    static const struct record unknown = {.kind = RECORD_UNKNOWN};

    return machine->room != NULL ? &machine->room->seen : &unknown;
}

void room_keep_seen(struct machine *machine, const struct record *record)
{
    if (machine->room != NULL) {
        machine->room->seen = *record;
    }
}
