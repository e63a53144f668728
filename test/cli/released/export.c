/* export.c - acquires a lock, and prints its export: export FILE NAME. write.sh compiles it with a
 * released library, and with OPTION as an assignment to one of the acquisition's options. */
#include <ddblock/ddblock.h>
#include <stdio.h>

int main(int argc, char **argv)
{
    ddblock_file_options file;
    ddblock_client_options client_options;
    ddblock_acquire_options options;
    ddblock_store *store = NULL;
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};
    ddblock_id id = ddblock_id_string(argv[argc - 1]);
    char text[DDBLOCK_EXPORT_SIZE];

    ddblock_file_options_init(&file);
    file.path = argv[1];
    ddblock_client_options_init(&client_options);
    client_options.lease_duration_ms = 3600000;
    client_options.owner = "alice";
    ddblock_acquire_options_init(&options);
    /* cppcheck-suppress constStatement ; OPTION is an assignment */
    options.OPTION;
    if (ddblock_store_open_file(&file, &store, &error) != DDBLOCK_OK ||
        ddblock_client_open(store, &client_options, &client, &error) != DDBLOCK_OK ||
        ddblock_acquire(client, &id, &options, &lock, &error) != DDBLOCK_OK ||
        ddblock_lock_export(lock, text, sizeof(text), &error) != DDBLOCK_OK) {
        (void)fprintf(stderr, "%s\n", error.message);
        return 1;
    }
    (void)printf("%s %s\n", argv[2], text);
    ddblock_client_close(client);
    ddblock_store_close(store);
    return 0;
}
