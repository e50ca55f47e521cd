/*
 * tracked_preview.c - lists what `track DIR/ --all` would send. See front_sharing.h.
 *
 * The answer must be that of `track` itself, also before there is a workspace. So the same scan runs on a
 * handle of its own, which has no log, and a list of files that is never saved.
 */
#include "api/files/tracked/tracked_rules.h"

#include "api/files/tracked/tracked_content.h"
#include "api/files/tracked/tracked_skipped_names.h"
#include "api/internal/front_sharing.h"
#include "engine/privacy/secret_formats.h"

#include <stdio.h>
#include <stdlib.h>

struct preview {
    const struct st_preview_request *request;
    strata *s;
};

static int add_rule(strata *s, const char *path, enum st_scope scope)
{
    struct st_file_entry rule = {.kind = ST_ENTRY_RULE,
                                 .scope = scope,
                                 .path = path,
                                 .is_whole = scope == ST_SCOPE_DIRECTORY};
    return st_files_add(s, &rule) != NULL ? STRATA_OK : s->error.code;
}

/* Copies the workspace's exceptions, and the files that it tracks although `--all` skips them. */
static int copy_choices(const struct preview *p)
{
    strata *workspace = p->request->workspace;
    int code = st_files_list(workspace);
    if (code != STRATA_OK) {
        p->s->error = workspace->error;
        return code;
    }

    const struct st_file_list *r = &workspace->files->registry;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        const struct st_file_entry *e = &r->list[i];
        bool is_exception = e->kind == ST_ENTRY_RULE && e->scope == ST_SCOPE_NONE;
        bool is_lifted = strcmp(e->path, p->request->directory) == 0;
        bool is_file = e->kind == ST_ENTRY_FILE && e->content != 0 &&
                       st_path_is_within(e->path, p->request->directory);
        if (((is_exception && !is_lifted) || is_file) && st_files_add(p->s, e) == NULL)
            code = p->s->error.code;
    }
    return code;
}

static int set_rules(const struct preview *p)
{
    const struct st_preview_request *request = p->request;
    int code = request->workspace != NULL ? copy_choices(p) : STRATA_OK;
    for (size_t i = 0; code == STRATA_OK && i < request->exception_count; i++)
        code = add_rule(p->s, request->exceptions[i], ST_SCOPE_NONE);
    return code == STRATA_OK ? add_rule(p->s, request->directory, ST_SCOPE_DIRECTORY) : code;
}

static bool is_excepted(const struct st_preview_request *request, const char *path)
{
    for (size_t i = 0; i < request->exception_count; i++)
        if (st_path_is_within(path, request->exceptions[i]))
            return true;
    return false;
}

static enum st_file_refusal find_refusal(strata *s, const struct st_file_entry *e, int *code)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    char path[ST_PATH_SIZE];
    *code = st_files_path(s, e->path, path);
    if (*code == STRATA_OK)
        *code = st_files_read(s, path, &file, NULL);
    if (*code != STRATA_OK)
        return *code == STRATA_LIMIT ? ST_REFUSAL_SIZE : ST_REFUSAL_NONE;

    struct st_found_secret secret;
    struct st_str bytes = st_buf_str(&file);
    struct st_file_question question = {ST_TAKEN_BY_WHOLE_DIRECTORY,
                                        .facts = st_bytes_facts(e->path, bytes, true)};
    enum st_file_refusal refusal = st_file_verdict(&question).refusal;
    bool is_recorded = e->content == st_checksum(file.p, file.n);
    bool is_held = refusal == ST_REFUSAL_NONE && !is_recorded && st_secret_next(&bytes, &secret);
    return is_held ? ST_REFUSAL_SECRET : refusal;
}

static void visit_taken(const struct preview *p, const struct st_file_entry *e)
{
    struct st_file_stamp stamp;
    if (st_files_stamp(p->s, e->path, &stamp) != ST_TYPE_FILE)
        return;

    int code = STRATA_OK;
    struct st_previewed_file file = {e->path, {ST_REACH_SHARED, ""}, stamp.size, false};
    if (is_excepted(p->request, e->path)) {
        file.reach = (struct st_path_reach){ST_REACH_PRIVATE, ST_SKIP_EXCLUDED};
    } else {
        enum st_file_refusal refusal = find_refusal(p->s, e, &code);
        file.has_secret = refusal == ST_REFUSAL_SECRET;
        if (code != STRATA_OK || refusal != ST_REFUSAL_NONE)
            file.reach = (struct st_path_reach){ST_REACH_LEFT_OUT, st_file_refusal_text(refusal)};
    }
    p->request->visit(p->request->arg, &file);
}

static void visit_skipped(void *arg, const struct st_remark *remark)
{
    const struct preview *p = arg;
    struct st_file_stamp stamp;
    bool is_left_out =
        st_skip_is_for_type(remark->detail) || strcmp(remark->detail, ST_SKIP_LINK) == 0;
    bool is_file = st_files_stamp(p->s, remark->path, &stamp) == ST_TYPE_FILE;
    struct st_previewed_file file = {.path = remark->path, .size = is_file ? stamp.size : 0};
    file.reach =
        (struct st_path_reach){is_left_out ? ST_REACH_LEFT_OUT : ST_REACH_PRIVATE, remark->detail};
    p->request->visit(p->request->arg, &file);
}

static int visit_all(struct preview *p)
{
    int code = set_rules(p);
    if (code == STRATA_OK)
        code = st_folders_scan(p->s, true);

    const struct st_file_list *r = &p->s->files->registry;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        const struct st_file_entry *e = &r->list[i];
        struct st_previewed_file folder = {
            .path = e->path, .reach = {ST_REACH_LEFT_OUT, "has files that cannot be shared"}};
        if (e->kind == ST_ENTRY_FILE)
            visit_taken(p, e);
        else if (e->problem == ST_PROBLEM_FOLDER)
            p->request->visit(p->request->arg, &folder);
    }
    return code == STRATA_OK ? st_folders_each_skipped(p->s, visit_skipped, p) : code;
}

int st_track_preview(const struct st_preview_request *request, strata_error *error)
{
    strata *s = calloc(1, sizeof *s);
    struct st_files *f = calloc(1, sizeof *f);
    if (s == NULL || f == NULL) {
        free(s);
        free(f);
        *error = (strata_error){.code = STRATA_NO_MEMORY, .message = "out of memory"};
        return STRATA_NO_MEMORY;
    }

    snprintf(f->root, sizeof f->root, "%s", request->root);
    f->lock_fd = f->root_fd = -1;
    f->skipped_names = st_buf_new();
    f->preview = request;
    s->files = f;
    s->log.env = st_env_posix();
    if (request->workspace != NULL)
        memcpy(s->log.dir, request->workspace->log.dir, sizeof s->log.dir);

    int code = visit_all(&(struct preview){request, s});
    *error = s->error;
    st_files_close(s);
    free(s);
    return code;
}
