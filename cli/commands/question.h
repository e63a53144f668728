/* question.h - asks a person before a command changes a lock. */
#ifndef COMMANDS_QUESTION_H
#define COMMANDS_QUESTION_H

#include <stdbool.h>

/* Asks a yes/no question on the terminal. Returns true only for the answers "y" and "yes". */
bool question_ask(const char *question);

#endif
