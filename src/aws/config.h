/* config.h - AWS's shared files: ~/.aws/config and ~/.aws/credentials. */
#ifndef AWS_CONFIG_H
#define AWS_CONFIG_H

#include <stdbool.h>

#include "aws/settings.h"

struct aws_config;

/* Reads both files: AWS_CONFIG_FILE, AWS_SHARED_CREDENTIALS_FILE, or those in ~/.aws. A missing
 * file counts as empty, and so does one in ~/.aws that this user may not read. Warns in the log if
 * others may read the credentials file.
 *
 * Returns DDBLOCK_INVALID if a file cannot be read or parsed, with the file's name and the number
 * of any bad line, or if a missing file's path needs expanding; DDBLOCK_NO_MEMORY. */
ddblock_status aws_config_load(const struct aws_settings *settings, struct aws_config **ret_config,
                               ddblock_error *error);

/* Wipes and frees the configuration. NULL is allowed. */
void aws_config_destroy(struct aws_config *config);

/* True unless both files count as missing. */
bool aws_config_has_files(const struct aws_config *config);

bool aws_config_has_profile(const struct aws_config *config, const char *profile);

/* True if there is a section [KIND NAME] in the config file. */
bool aws_config_has_section(const struct aws_config *config, const char *kind, const char *name);

/* Suggests what the user meant if the config file has no section [KIND NAME]. Searches both files
 * for a section that differs in case, lacks the KIND, or is in the wrong file. Writes a clause for
 * the end of a message into ret_text, or "" if there is no such section. Returns ret_text. */
enum { AWS_NEAR_MISS_SIZE = 192 };
const char *aws_config_near_miss(const struct aws_config *config, const char *kind,
                                 const char *name, char ret_text[AWS_NEAR_MISS_SIZE]);

/* Returns a property of a profile, or NULL if it is missing or empty. For each key, the credentials
 * file takes precedence over the config file.
 *
 * Here and below, a value of several lines ends with INI_MORE_LINES. It is then still invalid, but
 * neither our messages nor those of STS or botocore can quote a secret that was indented below it.
 */
const char *aws_config_setting(const struct aws_config *config, const char *profile,
                               const char *key);

/* Like aws_config_setting, but returns "" for a line with an empty value. */
const char *aws_config_line(const struct aws_config *config, const char *profile, const char *key);

/* Returns a property of the section [KIND NAME], such as [sso-session x], or NULL. */
const char *aws_config_section(const struct aws_config *config, const char *kind, const char *name,
                               const char *key);

/* Returns the endpoint_url of a service such as "sts" in a profile's [services] section, or NULL if
 * there is none. */
const char *aws_config_endpoint(const struct aws_config *config, const char *profile,
                                const char *service);

/* Returns the names of the files as "A or B", for a message that says what is not in them. Leaves
 * out a file that was skipped as unreadable. */
const char *aws_config_names(const struct aws_config *config);

/* Returns a clause that names the files that were skipped as unreadable, and the cause. It belongs
 * in every message about something that they might contain. Returns NULL if there are none, or if
 * config is NULL. */
enum { AWS_SKIPPED_SIZE = 320 };
const char *aws_config_skipped(const struct aws_config *config);

#endif
