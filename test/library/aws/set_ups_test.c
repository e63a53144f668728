/* set_ups_test.c - which account each way to set up a profile leads to, or why it is refused.
 *
 * The machine always has a role, whose key is MACHINE. No set-up that names other credentials may
 * end there. Where a set-up works, boto3 uses the same key, or fails. */
#include "support/testing.h"

#include "aws/session.h"
#include "support/credentials_case.h"

#define MACHINE_REPLY                                                                              \
    "{\"AccessKeyId\":\"MACHINE\",\"SecretAccessKey\":\"" KEY "\",\"Token\":\"" TOKEN              \
    "\",\"Expiration\":\"" FUTURE "\"}"
#define POD_REPLY                                                                                  \
    "<Credentials><AccessKeyId>POD</AccessKeyId><SecretAccessKey>" KEY                             \
    "</SecretAccessKey><SessionToken>" TOKEN "</SessionToken><Expiration>" FUTURE                  \
    "</Expiration></Credentials>"

#define DEFAULT    "[default]\n"
#define PROD       "[profile prod]\n" KEYS
#define EMPTY_KEYS "aws_access_key_id =\naws_secret_access_key =\n"
#define ACCOUNT    "sso_account_id = 111122223333\n"
#define OUTPUT     "'{\"Version\":1,\"AccessKeyId\":\"COMMAND\",\"SecretAccessKey\":\"a=b\"}'"
#define COMMAND    "credential_process = echo " OUTPUT "\n"
#define ENDPOINT   "http://127.0.0.1:1"

#define KEY_VARIABLES "AWS_ACCESS_KEY_ID", "ENVIRONMENT", "AWS_SECRET_ACCESS_KEY", KEY

#define ONE_LINE  "has an indented line below credential_process; write the command on one line"
#define DISAGREE  "set AWS_PROFILE to the same name, or unset AWS_DEFAULT_PROFILE"
#define FULL_PATH "does not exist, and ddblock expands only \"~/\"; write the full path in "

struct set_up {
    const char *name;
    const char *config;       /* NULL: there is no such file */
    const char *credentials;  /* NULL: there is no such file */
    const char *variables[9]; /* names and values */
    bool in_pod;              /* the environment has a web identity */
    ddblock_dynamodb_options options;
    const char *key;     /* that signs; NULL: the set-up is refused */
    const char *refusal; /* a part of the error */
};

static void prepare(struct credentials_case *c, const struct set_up *set_up, char token[256])
{
    case_begin(c);
    case_reply(c, 200, set_up->in_pod ? POD_REPLY : MACHINE_REPLY);
    case_serve(c);
    c->options = set_up->options;
    case_set(c, "AWS_REGION", "eu-west-1");
    case_set(c, "AWS_CONTAINER_CREDENTIALS_FULL_URI", c->url);
    case_set(c, "AWS_ENDPOINT_URL_STS", c->url);
    if (set_up->in_pod) {
        temp_dir_put(&c->dir, "token", TOKEN, token);
        case_set(c, "AWS_WEB_IDENTITY_TOKEN_FILE", token);
        case_set(c, "AWS_ROLE_ARN", "arn:aws:iam::111122223333:role/pod");
    }
    for (const char *const *variable = set_up->variables; *variable != NULL; variable += 2) {
        case_set(c, variable[0], variable[1]);
    }
    if (set_up->config != NULL) {
        case_write(c, ".aws/config", set_up->config);
    }
    if (set_up->credentials != NULL) {
        case_write(c, ".aws/credentials", set_up->credentials);
    }
}

/* Opens a session, which sends nothing, and then looks for credentials as its provider does. */
static void check(const struct set_up *set_ups, size_t count)
{
    for (const struct set_up *set_up = set_ups; set_up < set_ups + count; set_up++) {
        struct aws_session *session = NULL;
        struct credentials_case c;
        char token[256];
        const char *key;

        prepare(&c, set_up, token);
        if (aws_session_open_in(&c.options, &c.environment, &session, &c.error) == DDBLOCK_OK) {
            case_ask(&c);
        }
        aws_session_destroy(session, false);
        key = c.credentials != NULL ? c.credentials->access_key_id : NULL;
        if (set_up->key != NULL ? key == NULL || strcmp(key, set_up->key) != 0
                                : key != NULL || strstr(c.error.message, set_up->refusal) == NULL) {
            fail_msg("%s: %s", set_up->name, key != NULL ? key : c.error.message);
        }
        if (key == NULL) {
            assert_int_equal(ddblock_status_class(c.error.status), DDBLOCK_CLASS_FIX);
            assert_lacks(c.error.message, MARK);
            case_expect_requests(&c, 0);
        }
        case_end(&c);
    }
}

TEST(lines_of_other_tools_do_no_harm)
{
    static const struct set_up set_ups[] = {
        {"only a region and nested s3 settings",
         DEFAULT "region = eu-west-1\ns3 =\n  max_queue_size = 9\n", .key = "MACHINE"},
        {"a credential_source without a role", DEFAULT "credential_source = EcsContainer\n",
         .key = "MACHINE"},
        {"keys beside saml2aws's extras",
         .credentials = DEFAULT KEYS "x_principal_arn = arn:aws:sts::1:assumed-role/a/b\n"
                                     "x_security_token_expires = " FUTURE "\n",
         .key = "BASE"},
        {"keys with an empty token", .credentials = DEFAULT KEYS "aws_session_token =\n",
         .key = "BASE"},
        {"keys beside a leftover sso_account_id", DEFAULT ACCOUNT KEYS, .key = "BASE"},
        {"a command with granted's extras",
         DEFAULT "granted_sso_account_id = 1\ngranted_sso_role_name = r\n" COMMAND,
         .key = "COMMAND"},
        {"a command beside sso_account_id", DEFAULT ACCOUNT COMMAND, .key = "COMMAND"},
        {"mistakes in another profile", DEFAULT "[profile unused]\nservices = gone\n" EMPTY_KEYS,
         .key = "MACHINE"},
    };

    check(set_ups, ARRAY_SIZE(set_ups));
}

TEST(a_command_has_one_line)
{
    static const struct set_up set_ups[] = {
        {"a command after a colon", DEFAULT "credential_process: echo " OUTPUT "\n",
         .key = "COMMAND"},
        {"a command, then an indented comment", DEFAULT COMMAND "  # comment\n", .key = "COMMAND"},
        {"all lines indented alike, CRLF",
         "[default]\r\n  credential_process = echo " OUTPUT "\r\n  region = eu-west-1\r\n",
         .key = "COMMAND"},
        {"a command on two lines", DEFAULT "credential_process = echo\n  " OUTPUT "\n",
         .refusal = ONE_LINE},
        {"a command with a backslash", DEFAULT "credential_process = echo \\\n  " OUTPUT "\n",
         .refusal = ONE_LINE},
        {"sh -c on two lines", DEFAULT "credential_process = sh -c 'true\n  get-keys'\n",
         .refusal = ONE_LINE},
        {"a command that starts on the next line",
         DEFAULT "credential_process =\n  echo " OUTPUT "\n",
         .refusal = "has no value for credential_process; write it on the same line, or remove"},
    };

    check(set_ups, ARRAY_SIZE(set_ups));
}

TEST(unusable_credentials_do_not_yield_to_the_machines_role)
{
    static const struct set_up set_ups[] = {
        {"empty keys, and a role", .credentials = DEFAULT EMPTY_KEYS,
         .refusal = "has no value for aws_access_key_id"},
        {"empty keys, and the environment's", .credentials = DEFAULT EMPTY_KEYS,
         .variables = {KEY_VARIABLES}, .key = "ENVIRONMENT"},
        {"empty keys, and a pod's identity", .credentials = DEFAULT EMPTY_KEYS, .in_pod = true,
         .key = "POD"},
        {"empty keys in the option's profile, and a pod's identity",
         .credentials = "[p]\n" EMPTY_KEYS, .in_pod = true, .options.profile = "p",
         .refusal = "has no value for aws_access_key_id"},
        {"an empty role_arn, and keys", DEFAULT "role_arn =\n" KEYS, .key = "BASE"},
        {"an empty role_arn, and a role", DEFAULT "role_arn =\n",
         .refusal = "has no value for role_arn"},
        {"an empty sso_session", DEFAULT "sso_session =\n", .refusal = "no value for sso_session"},
        {"sso_account_id alone, and a role", DEFAULT ACCOUNT,
         .refusal = "has sso_account_id but neither sso_session nor sso_start_url; add"},
        {"sso_role_name with a misspelt session", DEFAULT "sso-session = s\nsso_role_name = r\n",
         .refusal = "has sso_role_name but neither"},
        {"sso_account_id alone, and a pod's identity", DEFAULT ACCOUNT, .in_pod = true,
         .key = "POD"},
        {"shell commands", .credentials = DEFAULT "export AWS_ACCESS_KEY_ID=ID\n",
         .refusal = "has shell commands; remove export, SET or $Env: from them"},
        {"commands for cmd.exe", .credentials = DEFAULT "SET AWS_ACCESS_KEY_ID=ID\n",
         .refusal = "has shell commands"},
        {"commands for PowerShell",
         .credentials =
             DEFAULT "$Env:AWS_ACCESS_KEY_ID=\"ID\"\n$Env:AWS_SECRET_ACCESS_KEY=\"" KEY "\"\n",
         .refusal = "has shell commands"},
    };

    check(set_ups, ARRAY_SIZE(set_ups));
}

TEST(a_services_section_must_be_usable_if_it_could_name_the_endpoint)
{
    static const struct set_up set_ups[] = {
        {"a missing services section, and AWS_ENDPOINT_URL", DEFAULT "services = gone\n" KEYS,
         .variables = {"AWS_ENDPOINT_URL", ENDPOINT}, .key = "BASE"},
        {"a missing services section, and the profile's endpoint",
         DEFAULT "services = gone\nendpoint_url = " ENDPOINT "\n" KEYS,
         .refusal = "names [services gone], which does not exist; add that section, or remove"},
        {"a services section in another case, and a program's own keys",
         DEFAULT "services = local\n[services Local]\n",
         .options = {.access_key_id = "OWN", .secret_access_key = KEY},
         .refusal = "but [services Local] is in the config file"},
        {"a secret below the section's name", DEFAULT "services = s\n  " KEY "\n",
         .refusal = "names [services s\\x0A...]"},
        {"an endpoint that has lost its indentation",
         DEFAULT "services = s\n" KEYS "[services s]\ndynamodb =\nendpoint_url = " ENDPOINT "\n",
         .refusal = "[services s] has an endpoint_url that belongs to no service; indent it"},
        {"the same for S3, beside DynamoDB's endpoint",
         DEFAULT "services = s\n" KEYS "[services s]\ndynamodb =\n  endpoint_url = " ENDPOINT
                 "\ns3 =\nendpoint_url = " ENDPOINT "\n",
         .key = "BASE"},
        {"services for S3 only",
         DEFAULT "services = s\n" KEYS "[services s]\ns3 =\n  endpoint_url = " ENDPOINT "\n",
         .key = "BASE"},
    };

    check(set_ups, ARRAY_SIZE(set_ups));
}

TEST(the_variables_must_name_one_profile_that_exists)
{
    static const struct set_up set_ups[] = {
        {"a stale AWS_PROFILE, and keys", PROD, .variables = {"AWS_PROFILE", "p", KEY_VARIABLES},
         .refusal = "the profile \"p\" (AWS_PROFILE) is not in ~/.aws/config or "
                    "~/.aws/credentials; correct AWS_PROFILE, or unset it"},
        {"a section with the wrong header", .credentials = "[profile p]\n" KEYS,
         .variables = {"AWS_PROFILE", "p"},
         .refusal = "is in the brackets; rename that section, or correct AWS_PROFILE"},
        {"a stale AWS_PROFILE, and keys, without files",
         .variables = {"AWS_PROFILE", "p", KEY_VARIABLES}, .key = "ENVIRONMENT"},
        {"AWS_PROFILE=default, and keys", PROD,
         .variables = {"AWS_PROFILE", "default", KEY_VARIABLES}, .key = "ENVIRONMENT"},
        {"AWS_DEFAULT_PROFILE alone", PROD, .variables = {"AWS_DEFAULT_PROFILE", "prod"},
         .refusal = DISAGREE},
        {"AWS_DEFAULT_PROFILE without files", .variables = {"AWS_DEFAULT_PROFILE", "prod"},
         .refusal = DISAGREE},
        {"AWS_DEFAULT_PROFILE, and keys", PROD,
         .variables = {"AWS_DEFAULT_PROFILE", "prod", KEY_VARIABLES}, .refusal = DISAGREE},
        {"AWS_DEFAULT_PROFILE=default", DEFAULT KEYS,
         .variables = {"AWS_DEFAULT_PROFILE", "default"}, .key = "BASE"},
        {"both variables agree", PROD,
         .variables = {"AWS_DEFAULT_PROFILE", "prod", "AWS_PROFILE", "prod"}, .key = "BASE"},
        {"both variables differ", PROD "[profile p]\n",
         .variables = {"AWS_DEFAULT_PROFILE", "prod", "AWS_PROFILE", "p"},
         .refusal = "AWS_DEFAULT_PROFILE names the profile \"prod\", but ddblock would use \"p\""},
        {"the profile option overrides both", PROD,
         .variables = {"AWS_DEFAULT_PROFILE", "a", "AWS_PROFILE", "b", KEY_VARIABLES},
         .options.profile = "prod", .key = "BASE"},
        {"a program's own keys override both", PROD,
         .variables = {"AWS_DEFAULT_PROFILE", "a", "AWS_PROFILE", "b", KEY_VARIABLES},
         .options = {.access_key_id = "OWN", .secret_access_key = KEY}, .key = "OWN"},
    };

    check(set_ups, ARRAY_SIZE(set_ups));
}

TEST(a_path_that_only_the_aws_cli_expands_is_refused)
{
    static const struct set_up set_ups[] = {
        {"a literal $HOME, file exists", .credentials = DEFAULT KEYS,
         .variables = {"AWS_SHARED_CREDENTIALS_FILE", "$HOME/.aws/credentials"},
         .refusal = "$HOME/.aws/credentials " FULL_PATH "AWS_SHARED_CREDENTIALS_FILE"},
        {"a literal $HOME, no such file", .variables = {"AWS_CONFIG_FILE", "$HOME/none"},
         .refusal = FULL_PATH "AWS_CONFIG_FILE"},
        {"another user's home", .variables = {"AWS_CONFIG_FILE", "~ann/.aws/config"},
         .refusal = FULL_PATH "AWS_CONFIG_FILE"},
        {"a file switched off", DEFAULT KEYS, .variables = {"AWS_CONFIG_FILE", "/dev/null"},
         .key = "MACHINE"},
        {"a file switched off by a missing one", DEFAULT KEYS,
         .variables = {"AWS_CONFIG_FILE", "~/none"}, .key = "MACHINE"},
    };

    check(set_ups, ARRAY_SIZE(set_ups));
}
