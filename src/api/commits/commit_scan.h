/*
 * commit_scan.h - lists what commits would publish, and finds the new secrets in it.
 *
 * A push sends a whole history, so each commit counts, even if a later one mends it. The guard of a shared folder and
 * the merge queue both use this scan, and add their own rules for names.
 */
#ifndef ST_COMMIT_SCAN_H
#define ST_COMMIT_SCAN_H

#include "api/commits/git_tips.h"
#include "engine/privacy/secret_formats.h"

/* A file that a commit adds or changes, or the commit's message. It points into the scan. */
struct st_scanned_item {
    const char *path;             /* NULL: it is the message */
    struct st_str id, parent_ids; /* of the objects; the second has spaces between them */
    bool is_added, is_link;
};

struct st_commit_scan {
    struct st_git_tips published; /* its runner serves the whole scan */
    /* Whether the caller lets a new secret pass. */
    bool (*excuses)(void *arg, const struct st_scanned_item *item, struct st_found_secret secret);
    void *arg;
    /* The rest is set by st_commit_scan_begin(). */
    struct st_buf items, text;
    bool has_failed; /* the runner's fault says why */
};

/* Lists the commits of `revisions`, which has lines for rev-list, unless the argument `others` reaches them. */
void st_commit_scan_begin(struct st_commit_scan *scan, const char *revisions, const char *others);
/* False: the scan has failed, so its answers do not count. */
bool st_commit_scan_end(struct st_commit_scan *scan);

/* Takes the next item off *rest, which begins as the text of `items`. False: there is none. */
bool st_scanned_item_take(struct st_str *rest, struct st_scanned_item *out);
/* Submodules and huge files have no text. It is lent until the next call of either function. */
struct st_str st_scanned_text(struct st_commit_scan *scan, const struct st_scanned_item *item);
/* Finds a secret that neither a parent's file nor a published branch has. */
bool st_scanned_secret(struct st_commit_scan *scan, const struct st_scanned_item *item,
                       struct st_found_secret *out);

#endif
