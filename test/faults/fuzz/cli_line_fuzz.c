/* cli_line_fuzz.c - any words as a command line: each line of the input is an argument, and the
 * first byte chooses the command. */
#include "fuzz.h"

#include "commands/commands.h"
#include "options/command_line.h"
#include "options/run.h"

enum { ARGUMENTS_MAX = 16, STEPS_MAX = 1000 };

/* The arguments, after the name of a command. */
struct line {
    char *text;
    int argc;
    char *argv[ARGUMENTS_MAX + 1];
};

static void cut(struct line *line, struct bytes input)
{
    char *rest = NULL;

    line->text = fuzz_string(input);
    line->argv[line->argc++] = (char *)(uintptr_t) "run";
    for (char *word = strtok_r(line->text, "\n", &rest); word != NULL && line->argc < ARGUMENTS_MAX;
         word = strtok_r(NULL, "\n", &rest)) {
        line->argv[line->argc++] = word;
    }
}

/* The options of one table. Their values are left out, since some of them open processes. */
static void take(struct line *line, const struct option *table)
{
    struct option_list list;
    struct options options = {.list = &list, .argc = line->argc, .argv = line->argv, .next = 1};
    ddblock_error error = {0};
    const char *value = NULL;
    enum line_step step;
    int steps = 0;

    option_list_init(&list, table);
    options_bring_forward(&options);
    while ((step = options_take_from_line(&options, &value, &error)) == LINE_OPTION) {
        assert(options.last >= list.rows && options.last < list.rows + list.count);
        assert(value != NULL || options.last->argument == NULL);
        steps++;
        assert(steps < STEPS_MAX);
    }
    assert(step != LINE_WRONG || error.message[0] != '\0');
    assert(options.next >= 1 && options.next <= line->argc);
}

/* An accepted line has a command and a location, and a grace within the lease, whose own bounds
 * the library checks. */
static void parse(struct line *line)
{
    static struct run_options run_options;
    ddblock_error error = {0};

    if (run_options_parse(&run_options, line->argc, line->argv, &error) != DDBLOCK_OK) {
        assert(error.status == DDBLOCK_INVALID && error.message[0] != '\0');
        return;
    }
    if (!run_options.options.help) {
        assert(run_options.command[0] != NULL);
        assert((run_options.location.table != NULL) != (run_options.location.file != NULL));
        assert(run_options.grace_ms >= 0 &&
               run_options.grace_ms <= run_options.lock_options.client.lease_duration_ms);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes input = bytes_from(data, size);
    struct line line = {0};
    size_t count = 0;

    (void)setenv("DDBLOCK_CONFIG", "/dev/null", 1); /* no configuration of the user */
    while (commands[count].name != NULL) {
        count++;
    }
    count = fuzz_take(&input) % count;
    cut(&line, input);
    take(&line, commands[count].options);
    if (commands[count].options == run_option_table) {
        parse(&line);
    }
    free(line.text);
    return 0;
}
