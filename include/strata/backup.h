/* backup.h - backups of a state (docs/guides/backup.md). They need the programs tar and gzip.
 * Include it through strata.h. */
#ifndef STRATA_BACKUP_H
#define STRATA_BACKUP_H

typedef struct strata_backup_info {
    char workspace[17];
    char name[STRATA_AGENT_SIZE_MAX + 1]; /* of the copy */
    char digest[33];                      /* as in strata_status */
    uint64_t time_ms;
    uint64_t size; /* of the file; bytes */
    uint64_t records;
    uint64_t generation, position; /* of the ledger */
    bool decided;                  /* the copy was the coordinator */
    bool in_cluster;
} strata_backup_info;

/* Writes a backup with every write that was acknowledged before the call, and verifies it. Other
 * processes may write meanwhile. After an error, an earlier file of that name is unchanged.
 * STRATA_EXISTS: there is such a file, and `overwrite` is false. */
int strata_backup(strata *s, const char *file, bool overwrite, strata_backup_info *out);

/* The directory of the project that a workspace belongs to. A backup notes it, for people. */
void strata_project_dir(strata *s, char out[STRATA_PATH_SIZE]);

typedef struct strata_restore_origin {
    char project[STRATA_PATH_SIZE]; /* where the backup was made; "": it does not say */
    bool foreign;                   /* the state that is there has data of another workspace */
} strata_restore_origin;

typedef struct strata_restore_options {
    size_t size;
    const char *state_dir;         /* NULL: where strata_init() would make it */
    bool dry_run;                  /* only verify the file */
    bool replace;                  /* if there is a state, move it aside */
    strata_restore_origin *origin; /* is filled in; may be NULL */
    bool other_project;            /* with `replace`: even if that state is foreign */
} strata_restore_options;

typedef struct strata_restore_result {
    strata_backup_info backup;
    char state_dir[STRATA_PATH_SIZE];
    char replaced[STRATA_PATH_SIZE]; /* where the earlier state is now; "": there was none */
    int64_t newer; /* its records that the backup lacks; -1: unreadable, or of another workspace */
    bool ledger_kept; /* its ledger was whole, and stays in use */
    bool unredacted;  /* it has redactions that the backup lacks */
} strata_restore_result;

/* Verifies a backup, and makes it the state of `dir`, in a new epoch. The backup's ledger does not
 * decide until strata_coordinator_force(). `options` and `error` may be NULL.
 * STRATA_DAMAGED, STRATA_EXISTS: nothing was changed. STRATA_CONFLICT: the same; the state that is
 * there has data of another workspace. */
int strata_restore(const char *file, const char *dir, const strata_restore_options *options,
                   strata_restore_result *out, strata_error *error);

#endif
