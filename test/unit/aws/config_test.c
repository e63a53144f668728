/* config_test.c - AWS's shared files: where they are, and which of them wins. */
#include "support/capability.h"
#include "support/testing.h"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "aws/config.h"
#include "support/fake_environment.h"
#include "support/temp_dir.h"

static const ddblock_dynamodb_options no_options;

/* Loads what this environment names. NULL: it cannot be. */
static struct aws_config *load(const struct environment *environment, ddblock_error *error)
{
    struct aws_settings *settings = aws_settings_create(&no_options, environment);
    struct aws_config *config = NULL;

    assert_non_null(settings);
    if (aws_config_load(settings, &config, error) != DDBLOCK_OK) {
        assert_null(config);
    }
    aws_settings_destroy(settings);
    return config;
}

TEST(where_they_lie)
{
    struct temp_dir dir;
    struct aws_config *config;
    ddblock_error error = {0};
    static char long_name[5000];
    char path[256];

    temp_dir_make(&dir);
    temp_dir_put(&dir, ".aws/config", "[default]\nk = home\n", NULL);
    temp_dir_put(&dir, "other", "[default]\nk = other\n", path);

    config = load(FAKE_ENVIRONMENT("HOME", dir.path), &error);
    assert_string_equal(aws_config_setting(config, "default", "k"), "home");
    aws_config_destroy(config);
    config = load(FAKE_ENVIRONMENT("HOME", dir.path, "AWS_CONFIG_FILE", path), &error);
    assert_string_equal(aws_config_setting(config, "default", "k"), "other");
    aws_config_destroy(config);
    config = load(FAKE_ENVIRONMENT("HOME", dir.path, "AWS_CONFIG_FILE", "~/other"), &error);
    assert_string_equal(aws_config_setting(config, "default", "k"), "other");
    assert_string_equal(aws_config_names(config), "~/other or ~/.aws/credentials");
    aws_config_destroy(config);
    config = load(FAKE_ENVIRONMENT("AWS_PROFILE", "x"), &error);
    assert_false(aws_config_has_profile(config, "default"));
    aws_config_destroy(config);
    config = load(FAKE_ENVIRONMENT("AWS_CONFIG_FILE", "/nowhere"), &error);
    assert_non_null(config);
    aws_config_destroy(config);
    config = load(FAKE_ENVIRONMENT("AWS_CONFIG_FILE", "/dev/null", "AWS_SHARED_CREDENTIALS_FILE",
                                   "/dev/null", "HOME", dir.path),
                  &error);
    assert_non_null(config);
    assert_false(aws_config_has_profile(config, "default"));
    aws_config_destroy(config);
    assert_null(load(FAKE_ENVIRONMENT("AWS_CONFIG_FILE", dir.path), &error));
    assert_int_equal(error.status, DDBLOCK_INVALID);
    assert_contains(error.message, " is not a regular file");
    /* A file that was named is not taken for none, nor for another one. */
    memset(long_name, 'a', sizeof(long_name) - 1);
    assert_null(load(FAKE_ENVIRONMENT("AWS_CONFIG_FILE", long_name), &error));
    assert_contains(error.message, " cannot be read");
    config = load(FAKE_ENVIRONMENT("HOME", "/dev/null"), &error);
    assert_false(aws_config_has_profile(config, "default"));
    aws_config_destroy(config);
    config = load(FAKE_ENVIRONMENT("AWS_CONFIG_FILE", "~/other"), &error);
    assert_false(aws_config_has_profile(config, "default"));
    aws_config_destroy(config);
    temp_dir_remove(&dir);
}

TEST(an_unreadable_file_is_an_error_only_if_it_was_named)
{
    struct temp_dir dir;
    struct aws_config *config;
    ddblock_error error = {0};
    char path[256];

    if (has_capability(CAP_DAC_OVERRIDE)) {
        skip_because("optional: root may read everything, so only other users run this case");
    }
    temp_dir_make(&dir);
    temp_dir_put(&dir, ".aws/config", "[default]\n", path);
    assert_int_equal(chmod(path, 0), 0);
    config = load(FAKE_ENVIRONMENT("HOME", dir.path), &error);
    assert_non_null(config);
    aws_config_destroy(config);
    assert_null(load(FAKE_ENVIRONMENT("AWS_CONFIG_FILE", path), &error));
    assert_contains(error.message, " may not be read by this user");
    temp_dir_remove(&dir);
}

static struct temp_dir home;

static char *find_home(void)
{
    return strdup(home.path);
}

/* As systemd and some crons start programs. */
TEST(without_a_variable_for_the_home_directory)
{
    const char *variables[] = {NULL};
    const struct environment environment = {
        .get = fake_environment_get, .user = variables, .find_home = find_home};
    struct aws_config *config;
    ddblock_error error = {0};
    char *own = environment_of_process.find_home();

    assert_string_equal(own, getpwuid(getuid())->pw_dir);
    free(own);
    temp_dir_make(&home);
    temp_dir_put(&home, ".aws/config", "[default]\nk = v\n", NULL);
    config = load(&environment, &error);
    assert_string_equal(aws_config_setting(config, "default", "k"), "v");
    assert_lacks(aws_config_names(config), "HOME is not set");
    aws_config_destroy(config);
    temp_dir_remove(&home);
    config = load(FAKE_ENVIRONMENT(NULL), &error);
    assert_contains(aws_config_names(config), "HOME is not set");
    aws_config_destroy(config);
}

TEST(profiles_and_sections)
{
    struct temp_dir dir;
    struct aws_config *config;
    ddblock_error error = {0};
    char long_name[600] = {0};

    memset(long_name, 'a', sizeof(long_name) - 1);
    temp_dir_make(&dir);
    temp_dir_put(&dir, ".aws/config",
                 "[default]\na = plain\nb = plain\n[profile default]\na = named\n"
                 "[profile x]\nservices = s\nendpoint_url = http://own\na =\n"
                 "[y]\na = 1\n"
                 "[sso-session x]\na = session\n"
                 "[services s]\nsts =\n  endpoint_url = http://sts\n",
                 NULL);
    temp_dir_put(&dir, ".aws/credentials", "[z]\na = 1\n[profile w]\n", NULL);
    config = load(FAKE_ENVIRONMENT("HOME", dir.path), &error);
    assert_non_null(config);
    assert_string_equal(aws_config_setting(config, "default", "a"), "named");
    assert_null(aws_config_setting(config, "default", "b")); /* as for the SDKs */
    assert_null(aws_config_setting(config, "x", "a"));
    assert_true(aws_config_has_profile(config, "x"));
    assert_false(aws_config_has_profile(config, "y"));
    assert_true(aws_config_has_profile(config, "z"));
    assert_false(aws_config_has_profile(config, "w"));
    assert_string_equal(aws_config_section(config, "sso-session", "x", "a"), "session");
    assert_string_equal(aws_config_endpoint(config, "x", "sts"), "http://sts");
    assert_null(aws_config_endpoint(config, "x", "sso"));
    assert_null(aws_config_endpoint(config, "default", "sts"));
    assert_false(aws_config_has_profile(config, long_name));
    assert_null(aws_config_setting(config, long_name, "a"));
    aws_config_destroy(config);
    temp_dir_remove(&dir);
}

/* Later changes of the program to its environment and its strings have no effect. */
TEST(settings_are_copies)
{
    const char *variables[] = {"AWS_PROFILE", "x", NULL};
    const struct environment environment = {.get = fake_environment_get, .user = variables};
    char region[] = "eu-west-1";
    const ddblock_dynamodb_options options = {.region = region, .sort_key = "s"};
    struct aws_settings *settings = aws_settings_create(&options, &environment);

    assert_non_null(settings);
    variables[1] = "y";
    region[0] = 'X';
    assert_string_equal(aws_settings_profile(settings), "x");
    assert_string_equal(settings->options.region, "eu-west-1");
    assert_null(settings->options.sort_key);
    aws_settings_destroy(settings);
    aws_settings_destroy(NULL);
}
