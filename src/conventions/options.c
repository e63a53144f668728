/* options.c - reading the options structs of the public header. */
#include "conventions/options.h"

#include "base/status.h"

ddblock_status options_copy(void *own, const void *given, size_t size, const char *kind,
                            ddblock_error *error)
{
    if (given == NULL || *(const size_t *)given != size) {
        return status_set(error, DDBLOCK_INVALID,
                          "the options are missing or were not initialised with "
                          "ddblock_%s_options_init",
                          kind);
    }
    memcpy(own, given, size);
    return DDBLOCK_OK;
}

int64_t options_heartbeat_ms(const ddblock_client_options *options)
{
    int64_t third_ms = options->lease_duration_ms / 3;

    if (options->kind == DDBLOCK_FAIL_CLOSED) {
        return 0;
    }
    if (options->heartbeat_period_ms != DDBLOCK_AUTO) {
        return options->heartbeat_period_ms;
    }
    return third_ms > 0 ? third_ms : 1;
}
