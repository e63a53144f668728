/* dynamodb_body.h - the body of a request to DynamoDB, written piece by piece.
 *
 * Names and values from outside go in as JSON strings under placeholders (#name, :value), never
 * into the text of an expression. Add the members of one object or array in succession. A failure
 * is remembered, so check only the result of dynamodb_body_end. */
#ifndef WIRE_DYNAMODB_BODY_H
#define WIRE_DYNAMODB_BODY_H

#include "base/buffer.h"

struct dynamodb_body {
    struct buffer *text;  /* belongs to the caller */
    const char *open;     /* the parameter whose object or array is still open, or NULL */
    const char *open_end; /* its closing bracket */
    const char *end;      /* the closing brackets of the whole body */
    bool failed;
};

/* Begins a body in the buffer, with the parameter TableName. The functions below keep pointers to
 * the names of parameters, so those names must be constants. */
void dynamodb_body_begin(struct dynamodb_body *body, struct buffer *buffer, const char *table);

/* Like dynamodb_body_begin, but begins with another parameter instead of TableName. */
void dynamodb_body_begin_with(struct dynamodb_body *body, struct buffer *buffer,
                              const char *parameter, const char *name);

/* Begins a transaction whose only item is a ConditionCheck. The parameters go into that item. */
void dynamodb_body_begin_check(struct dynamodb_body *body, struct buffer *buffer,
                               const char *table);

/* Ends the body. False if memory ran out or a string was not UTF-8. */
bool dynamodb_body_end(struct dynamodb_body *body);

/* Adds a string parameter whose value is the concatenation of the remaining arguments. They are not
 * escaped, so they must be our own constants. The parameter's name must be a string literal. */
#define dynamodb_body_constant(body, parameter, ...)                                               \
    dynamodb_body_pieces((body), ",\"" parameter "\":\"",                                          \
                         (const char *const[]){__VA_ARGS__, "\"", NULL})
void dynamodb_body_pieces(struct dynamodb_body *body, const char *opening,
                          const char *const *pieces);

/* These add a boolean or numeric parameter, such as ConsistentRead. */
void dynamodb_body_flag(struct dynamodb_body *body, const char *parameter, bool flag);
void dynamodb_body_count(struct dynamodb_body *body, const char *parameter, size_t count);

/* Adds an attribute of type 'S', 'N' or 'B' to a parameter such as Key or Item. */
void dynamodb_body_attribute(struct dynamodb_body *body, const char *parameter, const char *name,
                             char type, struct bytes value);

/* These define a placeholder of the expressions: "#x" for a name, or ":x" for a value. */
void dynamodb_body_name(struct dynamodb_body *body, const char *placeholder, const char *name);
void dynamodb_body_value(struct dynamodb_body *body, const char *placeholder, char type,
                         struct bytes value);
void dynamodb_body_number(struct dynamodb_body *body, const char *placeholder, int64_t number);
void dynamodb_body_strings(struct dynamodb_body *body, const char *placeholder,
                           const struct bytes *strings, size_t count); /* as a list */
void dynamodb_body_number_set(struct dynamodb_body *body, const char *placeholder,
                              const int64_t *numbers, size_t count);

/* Adds constant members to ExpressionAttributeValues. text is JSON, with commas between members. */
void dynamodb_body_values(struct dynamodb_body *body, const char *text);

/* These describe a key for CreateTable: its type, and its role, which is "HASH" or "RANGE". */
void dynamodb_body_key_type(struct dynamodb_body *body, const char *name, char type);
void dynamodb_body_key_role(struct dynamodb_body *body, const char *name, const char *role);

/* Adds a boolean member to a parameter that is an object. */
void dynamodb_body_member_flag(struct dynamodb_body *body, const char *parameter, const char *name,
                               bool flag);

/* Adds a tag for CreateTable. */
void dynamodb_body_tag(struct dynamodb_body *body, const char *key, const char *value);

#endif
