/* item_data.c - what the holder of a lock leaves in its item for others to read. */
#include "store/item_data.h"

#include <assert.h>

const struct item_data *item_data_of_holder(const struct item_data *data,
                                            const struct record *record)
{
    bool held = record->kind == RECORD_FAIL_OPEN && !record_is_free(record);

    return data != NULL && data->size > 0 && held && data->token == record->token ? data : NULL;
}

bool item_data_write(struct item_data *data, const struct request *request,
                     const struct item_data *given, const struct record *record)
{
    bool had_some = data->token != 0;

    if (request->data && given->size > 0) {
        *data = *given;
        data->token = record->token;
        return true;
    }
    if (request->data || record->token != data->token || record_is_free(record)) {
        *data = (struct item_data){0};
        return had_some;
    }
    return false;
}
