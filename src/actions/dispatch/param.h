/*
 * param.h - the parameters of actions: their types and bounds, and the one place that checks them.
 *
 * A front end hands a value over in one of two forms: as a person typed it ("10m"), or as JSON
 * (600000). Both forms pass the same check, so no front end accepts what another one refuses.
 */
#ifndef ST_ACTIONS_PARAM_H
#define ST_ACTIONS_PARAM_H

#include "base/pure/buffer.h"

#include <jansson.h>

enum param_type {
    PARAM_FLAG = 1, /* given or not; in JSON, a boolean */
    PARAM_WORD,     /* a short text that the library checks, such as a channel; may be empty */
    PARAM_NAME,     /* the name of an entity, a key or a lock: not empty, and of limited size */
    PARAM_TASK,     /* a task: "57", "#57" or "key:login"; the action gets "57" */
    PARAM_CHOICE, /* one of the words of the placeholder, "blocks|parent"; its number counts from 0 */
    PARAM_TEXT,   /* a value without NUL; the command line also reads `-` and @FILE */
    PARAM_OUTPUT,   /* what a command printed: any bytes, cut after `max`; also `-` and @FILE */
    PARAM_NUMBER,   /* a whole number that is not negative */
    PARAM_PRIORITY, /* a number; listings show it as "P1", so that may be typed too */
    PARAM_DURATION, /* "10m"; in JSON, milliseconds */
    PARAM_PAST,     /* a time, or an age such as "2h"; a day means its first millisecond */
    PARAM_PAST_END, /* the same, but a day means its last millisecond */
    PARAM_FUTURE,   /* a time, or a delay such as "2h"; "" is 0 */
};

enum param_trait {
    PARAM_REQUIRED = 1,
    PARAM_LIST = 2,    /* any number of words; see action_list() */
    PARAM_OR_ZERO = 4, /* 0 passes although it is below `min`, because it removes the setting */
    PARAM_WRITES = 8,  /* with this parameter, an action that otherwise reads records something */
    PARAM_HIDDEN = 16, /* not in the help */
    PARAM_GLOBAL = 32, /* all commands have this option, so the command's help omits it */

    /* For the check of a secret's rights (access_token_scope.h). */
    PARAM_NAMES_CHANNEL = 64,
    PARAM_NAMES_TASK = 128, /* for another type than PARAM_TASK */
    PARAM_NAMES_TASK_KEY = 256,
    PARAM_NAMES_ENTITY = 512,
    PARAM_NAMES_OWN_MESSAGE = 1024, /* which the action marks as read */
    PARAM_OVERRULES = 2048,   /* ends another agent's claim, so it needs the right to edit tasks */
    PARAM_CLAIM_TOKEN = 4096, /* does the same, if it is the token of another agent */
};

struct param {
    const char *name;        /* as a member of JSON arguments: "for" */
    const char *option;      /* on the command line: "--for"; NULL: an argument, in its order */
    char letter;             /* 'c' for -c; 0: none */
    const char *placeholder; /* of the value in the help: "AGENT"; NULL for a flag */
    const char *help;        /* of an option */
    enum param_type type;
    /* Of a number, a duration in milliseconds, or the bytes of a text. max 0: the type's limit. */
    uint64_t min, max;
    unsigned traits; /* enum param_trait */
};

struct param_value {
    bool given;
    uint64_t number;    /* of a number, a duration, a time or a choice */
    struct st_str text; /* has a NUL behind it */
    const char **list;
    size_t count;
};

static inline bool param_has(const struct param *param, enum param_trait trait)
{
    return (param->traits & trait) != 0;
}

/* The largest number, or the most bytes of a text. */
uint64_t param_max(const struct param *param);

/* The index of a word among choices such as "a|b|c". -1: it is none of them. */
int param_choice_index(const char *choices, const char *word);

#endif
