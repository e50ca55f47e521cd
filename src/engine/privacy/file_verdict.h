/*
 * file_verdict.h - the one decision whether a file leaves this machine: share it, keep it local, or hold it.
 *
 * The rules are one table in file_verdict.c, and the first that fits gives the reason. One more rule stands
 * outside the table: a copy of a local file is local too.
 *
 * Whoever can write to one replica can create files on the others. So the same verdict decides whether a
 * received file is written. But a whole directory asks for every shared file. There, the rules that only keep a
 * file from leaving do not stop one that arrives under a free name, or in place of a text that was shared.
 */
#ifndef ST_FILE_VERDICT_H
#define ST_FILE_VERDICT_H

#include "engine/privacy/client_homes.h"

/* The reasons that other code compares. Records and JSON have the words of all reasons, so none may change. */
#define ST_SKIP_TYPE          "other file type"
#define ST_SKIP_MANIFEST      "package manifest"
#define ST_SKIP_CONFIGURATION "configuration that can run commands"
#define ST_SKIP_CREDENTIALS   "may hold credentials"
#define ST_SKIP_DATABASE      "database"
#define ST_SKIP_LINK          "symbolic link or special file"
#define ST_SKIP_IGNORED       "ignored by Git"
#define ST_SKIP_ADOPTED       "ignored on another replica"
#define ST_SKIP_FORMER_RULE   "ignored by a line that .gitignore has lost"
#define ST_SKIP_ENCRYPTED     "encrypted in Git, but Strata would send plain text"
#define ST_SKIP_EXCLUDED      "excluded by you"
#define ST_SKIP_COPY          "named like a copy of a local file"
#define ST_SKIP_ERASED        "erased by an operator"
#define ST_SKIP_DEPENDENCY    "dependency folder"
#define ST_SKIP_TEMPORARY     "temporary file"
#define ST_SKIP_REPOSITORY    "nested repository"
#define ST_SKIP_WORKSPACE     "nested workspace"
#define ST_SKIP_DREAMS        "dreams" ST_OF_THIS_MACHINE
#define ST_SKIP_SESSIONS      "sessions" ST_OF_THIS_MACHINE
#define ST_SKIP_SETTINGS      "configuration" ST_OF_THIS_MACHINE
#define ST_OF_THIS_MACHINE    " of this machine" /* ends each reason in a client's folder */
#define ST_MEMORY_COPIES      "strata-memory/"

/* Patterns for names, with spaces between them. */
#define ST_CREDENTIAL_FILES                                                                        \
    "*.pem *.key *.p12 *.pfx *.env id_rsa* id_ecdsa* id_ed25519* credentials.* secrets.* "         \
    "passwords.* api-keys.* api_keys.*"
#define ST_ENVIRONMENT_FILES ".env.* .env-* .env_* .dev.vars"

/* Why the bytes of a tracked file are not recorded. The list of files stores these numbers. */
enum st_file_refusal {
    ST_REFUSAL_NONE,
    ST_REFUSAL_BINARY,
    ST_REFUSAL_SIZE,
    ST_REFUSAL_LONG_LINE,
    ST_REFUSAL_DATABASE,
    ST_REFUSAL_SECRET,
    ST_REFUSAL_OWN_MEMORY, /* these two: see api/files/clients/own_memory.h */
    ST_REFUSAL_DISTRUSTED,
    ST_REFUSAL_LINK,
    ST_REFUSAL_NESTED, /* its folder has become a repository, or the like; see st_entry_is_paused() */
    ST_REFUSAL_COPY,   /* these two: see api/files/rules/copy_holds.c */
    ST_REFUSAL_ARCHIVE,
    ST_REFUSAL_KINDS
};

/* What takes the file. These are bits, so that a rule of the table can name several. */
enum st_taken_by {
    ST_TAKEN_BY_NAME = 1,            /* `track FILE`, or a pattern for the files of one folder */
    ST_TAKEN_BY_PATTERN = 2,         /* any other pattern */
    ST_TAKEN_BY_DIRECTORY = 4,       /* `track DIR/` */
    ST_TAKEN_BY_WHOLE_DIRECTORY = 8, /* `track DIR/ --all`, and `share` */
};

#define ST_CLIENT_SHIFT 5

/* What a name does not tell. */
enum st_file_fact {
    /* The *signs* of a folder. The list of files stores the lowest 13 bits. */
    ST_IS_REPOSITORY = 1 << 0,
    ST_IS_WORKSPACE = 1 << 1,
    ST_IS_PYTHON_ENVIRONMENT = 1 << 2,
    ST_IS_HOOK = 1 << 3, /* a client loads the programs of this folder by itself */
    ST_IS_STATE = 1 << 4,
    ST_CLIENT_BITS = 15 << ST_CLIENT_SHIFT, /* enum st_client_home: whose files it has; or 0 */
    ST_IS_AGENT_WORKSPACE = 1 << 9,
    ST_HAS_IGNORE_FILE = 1 << 10,
    ST_IS_CLIENT_HOME = 1 << 11,   /* of that client */
    ST_HAS_LINKED_HOMES = 1 << 12, /* it is shared with `--clients` */
    ST_NESTED_SIGNS = ST_IS_REPOSITORY | ST_IS_WORKSPACE | ST_IS_PYTHON_ENVIRONMENT | ST_IS_STATE,
    ST_FOREIGN_SIGNS = ST_NESTED_SIGNS | ST_IS_HOOK,
    ST_CLIENT_SIGNS = ST_CLIENT_BITS | ST_IS_AGENT_WORKSPACE,
    ST_FOLDER_SIGNS = 0x1fff,
    /* A home's skills/ that is tracked by itself. No client has this number, and no list stores it. */
    ST_SKILLS_SIGNS = ST_CLIENT_BITS | ST_IS_CLIENT_HOME,

    ST_IS_ENCRYPTED = 1 << 13, /* by a filter, when Git commits it */
    ST_IS_IMPORTED = 1 << 14,  /* by CLAUDE.md; a folder: a file in it is */
    ST_IS_ERASED = 1 << 15,    /* by `redact --file` */
    ST_EXISTS_HERE = 1 << 16,
    ST_IS_SPECIAL = 1 << 17, /* a symbolic link, a pipe or the like */
    ST_IS_EXCEPTED = 1 << 18,
    ST_IS_IGNORED = 1 << 19,
    ST_IS_IGNORED_ELSEWHERE = 1 << 20, /* by a rule that this replica has adopted */
    ST_WAS_IGNORED = 1 << 21,          /* by a line that a .gitignore here no longer has */
    ST_IS_SHARED_ALREADY = 1 << 22,    /* the records have it, and no other text is in its place */
    ST_WAS_SHARED = 1 << 23,           /* the records have it as deleted */

    /* The content. */
    ST_HAS_NUL = 1 << 24,
    ST_IS_SQLITE = 1 << 25,
    ST_IS_TOO_LARGE = 1 << 26,
    ST_HAS_LONG_LINE = 1 << 27,
    ST_HAS_NEW_SECRET = 1 << 28,
    ST_IS_DISTRUSTED_MEMORY = 1 << 29,
    ST_IS_OWN_MEMORY = 1 << 30,
};

struct st_file_question {
    enum st_taken_by taken_by;
    /* Below the directory of what takes it; that of a folder ends with a slash. NULL: the file is tracked
     * already, so its name no longer counts. */
    const char *path;
    unsigned facts; /* of this file, as far as the caller has them */
    /* Tells further facts about the file, an original of it, or a folder above these; "" is the top one. It
     * must tell those in `wanted`, and may tell others. Facts of the content are wanted only of originals.
     * May be NULL. */
    unsigned (*look_up)(void *arg, struct st_str path, unsigned wanted);
    void *arg;
    bool is_received; /* another replica shares it */
};

enum st_sharing { ST_SHARE, ST_KEEP_LOCAL, ST_HOLD };

struct st_file_verdict {
    enum st_sharing sharing;
    const char *reason; /* static; NULL with ST_SHARE */
    enum st_file_refusal refusal;
    bool is_private;  /* not even its name may leave */
    bool is_guess;    /* the operator may want it shared, and so is told */
    bool holds_edits; /* it may arrive, but a text that is written here may be a login */
};

struct st_file_verdict st_file_verdict(const struct st_file_question *question);

/* The reason that goes with a stored refusal. */
const char *st_file_refusal_text(enum st_file_refusal refusal);
/* Whether the file waits for an operator to allow it. */
bool st_refusal_is_hold(enum st_file_refusal refusal);
/* Whether a path that is skipped for this reason is named like credentials. A dot file can be. */
bool st_reason_is_credentials(const char *reason, const char *path);
/* The same for any path, also in a dot folder such as .aws. A template such as .env.example is not. */
bool st_path_is_named_like_credentials(const char *path);
/* Whether a file or DIR/ that is skipped for this reason belongs to a client's home. A template does not. */
bool st_reason_is_of_client_home(const char *reason, const char *path);
/* Whether Git is to ignore a file or DIR/ that is skipped for this reason, which may be "". */
bool st_path_is_kept_from_git(const char *path, const char *reason);
bool st_reason_is_ignore_rule(const char *reason);
/* Whether verdicts with this reason are private. */
bool st_reason_is_private(const char *reason);
/* Whether a rule with this reason may be unknown to the operator: it is a guess, or is written in no file here. */
bool st_reason_may_surprise(const char *reason);
/* For a path below a folder that has these signs. */
enum st_home_part st_home_part_by_signs(unsigned signs, struct st_str path);
/* The reason that the rules for clients' folders alone give; NULL: none. */
const char *st_client_folder_reason(const struct st_file_question *question);
/* Why all stays local that is in a folder with one of ST_NESTED_SIGNS; NULL: it has none. */
const char *st_foreign_folder_reason(unsigned signs);

#endif
