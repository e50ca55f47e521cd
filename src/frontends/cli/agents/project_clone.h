/*
 * project_clone.h - one clone of a project: where Claude Code keeps its memory, and under which name that is shared.
 *
 * Strata notes each clone. So a clone takes its memory to a new name, while a new clone at the same path does not
 * inherit it. All texts live until the program ends.
 */
#ifndef ST_CLI_PROJECT_CLONE_H
#define ST_CLI_PROJECT_CLONE_H

#include "api/internal/project_memory.h"
#include "frontends/cli/agents/projects.h"

enum { OF_FOLDER, OF_CLONE, NOTE_COUNT };

struct clone {
    struct project project;
    const char *root, *slug;
    const char *top, *git_dir; /* outside a repository, the second is NULL */
    const char *id;            /* differs for a new clone at the same path */
    const char *config_time;
    struct st_clone_note notes[NOTE_COUNT];
    const char *name; /* also if an exception keeps it local; "": none; NULL: change nothing */
    const char *earlier_name; /* of this clone; "": none */
    const char *doubt; /* why the folder may have memory of another project; "": it has none */
    bool is_noted;     /* and its configuration has not changed since */
};

/* Finds the project around `dir`, without starting Git. False: `dir` is NULL, empty or missing. */
bool clone_locate(struct cli *c, const char *root, const char *dir, struct clone *out);
/* Returns its name; "": it has none; NULL: Git has failed. Sets *address if it has a remote. */
const char *clone_ask_git(struct cli *c, const struct clone *clone, const char **address);
/* Sets either the name or the reason. */
void clone_identify(struct cli *c, struct clone *clone);
/* For an identified clone. False: see errno. */
bool clone_request_link(struct cli *c, const struct clone *clone);

struct st_clone_note clone_read_note(struct cli *c, const char *root, const char *key);
/* A new value from one of Claude Code's JSON files. NULL: it is missing or invalid. */
json_t *clone_load_settings(const char *path);

/* --- project_doubts.c ------------------------------------------------------------------------- */

/* The path of the file in which Claude Code lists its projects. */
const char *clone_project_list(struct cli *c, const char *root);
/* The directory in which the session of a transcript has begun. NULL: the file does not tell. */
const char *clone_session_dir(struct cli *c, const char *transcript);
/* If the folder has the note of another project that still exists, the reason for a doubt; else "". */
const char *clone_find_owner(struct cli *c, const struct clone *clone);
/* Why else the folder may have memory of another project; "". For a clone with its notes and its name. */
const char *clone_find_doubt(struct cli *c, const struct clone *clone);

#endif
