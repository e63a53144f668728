/* cli_config_fuzz.c - any bytes as a configuration file, and as a hold file: an accepted hold
 * file has the same contents after it was written again. */
#include "fuzz.h"

#include "hold_file/format.h"
#include "hold_file/storage.h"
#include "options/value.h"

static struct hold_file file;
static struct hold_file again;

/* As a value of the configuration: it only gets shorter, and one that stays is as it is meant. */
static void check_value(const struct config_entry *entry)
{
    static const struct option text_option = {.name = "owner", .argument = "TEXT"};
    const char *value = NULL;
    const char *second = NULL;
    size_t size;

    assert(value_read(&text_option, entry->value, true, &value, NULL));
    size = strlen(value);
    assert(size <= strlen(entry->value));
    if (size == strlen(entry->value)) {
        assert(value_read(&text_option, value, true, &second, NULL) && strcmp(second, value) == 0);
    }
    values_free();
}

static bool read_file(struct hold_file *target, struct bytes bytes)
{
    ddblock_error error = {0};

    hold_file_init(target, "/hold");
    memcpy(target->config.text, bytes.data, bytes.size);
    if (config_parse(&target->config, bytes.size, &error) != DDBLOCK_OK) {
        assert(error.status == DDBLOCK_INVALID && error.message[0] != '\0');
        return false;
    }
    for (size_t i = 0; i < target->config.count; i++) {
        const struct config_entry *entry = &target->config.entries[i];

        assert(entry->name[0] != '\0' && entry->line > 0);
        assert(config_value(&target->config, entry->name) == entry->value);
        check_value(entry);
    }
    if (hold_format_read(target, &error) != DDBLOCK_OK) {
        assert(error.message[0] != '\0');
        return false;
    }
    return true;
}

static bool same_text(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static void check_same(void)
{
    assert(again.state == file.state && again.deadline.ns == file.deadline.ns);
    assert(again.token == file.token && again.client.kind == file.client.kind);
    assert(again.client.lease_duration_ms == file.client.lease_duration_ms);
    assert(again.client.drift_ppm == file.client.drift_ppm);
    assert(again.holder.pid == file.holder.pid && again.holder.start == file.holder.start);
    assert(strcmp(again.boot, file.boot) == 0 && strcmp(again.export, file.export) == 0);
    for (const struct location_text *member = location_texts; member->name != NULL; member++) {
        assert(same_text(location_text(&again.location, member),
                         location_text(&file.location, member)));
    }
    assert(same_text(again.location.sort_value, file.location.sort_value));
    assert(strcmp(again.location.lock, file.location.lock) == 0);
    assert(again.location.partition.type == file.location.partition.type);
    assert(strcmp(again.location.partition.name, file.location.partition.name) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct buffer text;

    if (size == 0 || size > CONFIG_BYTES_MAX || !read_file(&file, bytes_from(data, size))) {
        return 0;
    }
    assert(file.deadline.ns >= 0);
    buffer_init(&text, HOLD_TEXT_SIZE);
    hold_format_write(&file, &text);
    if (buffer_ok(&text)) { /* values of any length can be read, but are never written */
        assert(read_file(&again, buffer_bytes(&text)));
        check_same();
    }
    buffer_finish(&text);
    return 0;
}
