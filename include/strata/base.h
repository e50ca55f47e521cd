/* base.h - errors, and opening a workspace. Include it through strata.h. */
#ifndef STRATA_BASE_H
#define STRATA_BASE_H

/* --- errors ----------------------------------------------------------------------------------- */

#define STRATA_VERSION "0.13.0"
#define STRATA_NUL     SIZE_MAX

enum {
    STRATA_OK = 0,
    STRATA_USAGE = -1,
    STRATA_INVALID = -2,
    STRATA_LIMIT = -3,
    STRATA_NOT_FOUND = -4,
    STRATA_CONFLICT = -5,
    STRATA_DENIED = -6,
    STRATA_NO_WORKSPACE = -7,
    STRATA_EXISTS = -8,
    STRATA_TIMEOUT = -9,
    STRATA_UNAVAILABLE = -10,
    STRATA_READ_ONLY = -11,
    STRATA_NO_SPACE = -12,
    STRATA_OUTCOME_UNKNOWN = -13,
    STRATA_IO = -14,
    STRATA_DAMAGED = -15,
    STRATA_VERSION_NEWER = -16,
    STRATA_NO_MEMORY = -17,
    STRATA_INTERRUPTED = -18,
    STRATA_INTERNAL = -19,
};

const char *strata_code_name(int code); /* "no_space"; static */
int strata_code_exit(int code);         /* exit status for programs: 0, 1, 2, 3, ... */
const char *strata_version(void);       /* of the library; static */

/* What an entity's name stands for. # and a digit begin a task or message; file: begins a
 * tracked file. */
enum { STRATA_ENTITY_FACT = 0, STRATA_ENTITY_NUMBERED, STRATA_ENTITY_DOCUMENT };
int strata_entity_kind(const char *entity);

typedef struct strata strata;

typedef struct strata_error {
    int code;
    char message[512];
    char hint[512]; /* what to do next; may be empty */
} strata_error;

/* --- set up ----------------------------------------------------------------------------------- */

typedef struct strata_init_options {
    size_t size;
    const char *state_dir; /* NULL: <git common dir>/strata in a Git repository, else .strata */
    const char *name;      /* of this replica for people; NULL: the host name */
    bool dry_run;
    const char *join;    /* the workspace that this remote of the clone carries; NULL: any */
    bool found;          /* a new workspace, whatever the remotes carry */
    uint32_t network_ms; /* timeout for one answer of a remote; 0: 20,000 */
    void (*progress)(void *arg, const char *step); /* as in strata_sync_options */
    void *arg;
} strata_init_options;

typedef struct strata_init_result {
    char state_dir[4096];
    char workspace[17]; /* id, hex */
    char replica[17];   /* id, hex */
    char name[65];
    bool created;      /* false: it was there already */
    bool joined;       /* another replica of an existing workspace */
    char remote[2048]; /* if joined: the remote; strata_sync() brings its records */
} strata_init_result;

/*
 * Creates a workspace in dir; a repeat is harmless. If a Git remote already has a workspace,
 * creates another copy of it.
 * STRATA_UNAVAILABLE: a remote is unreachable and no other has one; nothing was created.
 * STRATA_NOT_FOUND: `join` has none. STRATA_INVALID: the file system cannot hold a state.
 * After STRATA_OK, the texts of *error are empty, or a warning about the file system.
 */
int strata_init(const char *dir, const strata_init_options *options, strata_init_result *result,
                strata_error *error);

typedef struct strata_options {
    size_t size;
    const char *state_dir; /* NULL: found from dir, as in strata_init */
    const char *agent;     /* NULL: writes carry no agent */
    const char *program;   /* shown to processes that wait for a lock; NULL: "strata" */
    uint64_t incarnation;  /* which start of the agent; 0: none */
    uint32_t wait_ms;      /* longest wait for a lock or a flush; 0: 10,000 */
    bool read_only;
    uint32_t index_gap; /* ignored; it stays for programs that set it */
} strata_options;

/* Opens the workspace that dir (NULL: $STRATA_DIR, else the current directory) or one of its
 * parents belongs to. STRATA_NO_WORKSPACE when there is none. */
int strata_open(const char *dir, const strata_options *options, strata **out, strata_error *error);
void strata_close(strata *s);
const strata_error *strata_last_error(const strata *s);
/* Whether the call that failed last has recorded anything. Since 0.5.0. */
enum { STRATA_RECORDED_NOTHING, STRATA_RECORDED_SOME, STRATA_RECORDED_UNKNOWN };
int strata_last_error_recorded(const strata *s);
/* The command that the hint of the last error recommends, such as "list", or NULL. Since 0.5.0. */
const char *strata_last_error_action(const strata *s);
/* Where the state is; lent for the life of the handle. */
const char *strata_state_dir(const strata *s);
/* Whether this handle can only read (the state directory is not writable here). */
bool strata_is_read_only(const strata *s);

/* The next notice for the user, such as a torn tail or a new epoch, or NULL. Lent. */
const char *strata_next_notice(strata *s);

#endif
