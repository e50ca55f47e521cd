/*
 * news.c - finds the files that new records concern, so that no other file is looked at.
 *
 * The list notes the last event that its files show. If that is unknown or long ago, the names come
 * from the index instead of the events.
 */
#include "api/files/rules/news.h"

#include "api/facts/facts.h"
#include "api/files/recording/appending.h"
#include "api/files/rules/new_entries.h"
#include "api/files/versions/presence.h"

#include <stdio.h>

/* Looking at a file in the index costs about as much as reading this many events. */
#define EVENTS_PER_FILE 4
/* Fewer events than this are always cheaper than a search of the index. */
#define EVENTS_MIN 256

struct news_reading {
    strata *s;
    struct st_file_news *news;
    char last[ST_NAME_SIZE_MAX + 1]; /* the path that was noted last */
};

void st_file_news_release(struct st_file_news *news)
{
    st_path_candidates_release(&news->unlisted);
}

static void note_entity(struct news_reading *reading, struct st_str entity)
{
    if (st_text_starts(entity, ST_FILE_DATA_PREFIX))
        return;

    bool is_file = st_take_text(&entity, ST_DOCUMENT_PREFIX) && st_name_check(entity) == ST_OK &&
                   entity.p[entity.n - 1] != '/';
    if (!is_file || st_str_equal(entity, st_str_of(reading->last)))
        return;

    snprintf(reading->last, sizeof reading->last, "%.*s", (int)entity.n, entity.p);
    struct st_file_entry *e = st_files_entry(reading->s, reading->last);
    if (e != NULL && strcmp(e->path, reading->last) == 0)
        e->has_news = true;
    else
        st_path_candidates_add(&reading->news->unlisted,
                               (struct st_path_candidate){reading->last, .is_received = true});
}

static enum st_code note_row(void *reading, struct st_str key, struct st_str value)
{
    struct st_str entity, attribute;
    (void)value;
    if (st_key_split(key, &entity, &attribute))
        note_entity(reading, entity);
    return ST_OK;
}

static enum st_code read_all(struct news_reading *reading)
{
    const struct st_kv *kv = st_index_kv(reading->s->index);
    return kv->scan(kv->ctx, ST_STR("f" ST_DOCUMENT_PREFIX), ST_STR(""), note_row, reading);
}

/* Whether this replica has deleted a file that the worktree lacks. Then no file or folder is left to remove. */
static bool is_finished_deletion(strata *s, const struct st_record *record, const struct st_op *op)
{
    struct st_str path = op->entity;
    bool is_own = st_writer_compare(record->dot.writer, st_log_writer(&s->log)) == 0;
    if (!is_own || !st_take_text(&path, ST_DOCUMENT_PREFIX))
        return false;

    bool deletes = false;
    for (const struct st_op *other = record->ops; other < record->ops + record->op_count; other++)
        deletes |= other->kind == ST_OP_ADD && st_str_equal(other->entity, op->entity) &&
                   st_op_is_file_deletion(other->attribute, other->value);

    char name[ST_NAME_SIZE_MAX + 1];
    snprintf(name, sizeof name, "%.*s", (int)path.n, path.p);
    return deletes && st_files_entry(s, name) == NULL;
}

static enum st_code read_events(struct news_reading *reading, uint64_t cursor)
{
    struct st_index_base base = st_index_base(reading->s->index);
    while (cursor < reading->news->cursor) {
        struct st_past_op past;
        enum st_code code = st_history_read(reading->s, st_entry_of_cursor(base, ++cursor), &past);
        if (code != ST_OK)
            return code;

        const struct st_op *op = &past.record.ops[past.entry.op];
        if (!is_finished_deletion(reading->s, &past.record, op))
            note_entity(reading, op->entity);
    }
    return ST_OK;
}

int st_file_news_read(strata *s, struct st_file_news *news)
{
    const struct st_file_list *r = &s->files->registry;
    struct news_reading reading = {s, news, ""};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    news->cursor = st_index_cursor(s->index);
    bool has_events = r->epoch == st_log_writer(&s->log).epoch &&
                      r->cursor > st_index_base(s->index).events && r->cursor <= news->cursor;
    bool are_few = news->cursor - r->cursor < EVENTS_MIN + EVENTS_PER_FILE * r->count;
    enum st_code got =
        has_events && are_few ? read_events(&reading, r->cursor) : read_all(&reading);
    if (got != ST_OK)
        news->cursor = 0;
    return st_lib_end_with(s, got);
}

static bool is_present(strata *s, const char *path)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    return st_tracked_is_present(&t);
}

static int admit(strata *s, const struct st_path_candidate *c)
{
    const struct st_file_entry *listed = st_files_entry(s, c->path);
    if (listed == NULL && c->scope != ST_SCOPE_LOCAL)
        return st_path_candidate_track(s, c) != NULL ? STRATA_OK : s->error.code;

    if (listed == NULL && is_present(s, c->path))
        st_lib_notice(s, "another replica has %s; to get such files, run: strata track %s", c->path,
                      st_lib_shell_word(s, c->rule));
    bool has_clash = listed != NULL && strcmp(listed->path, c->path) != 0;
    if (has_clash && c->unreceived_ms == 0 && is_present(s, c->path))
        st_lib_notice(s,
                      "another replica has %s, which this file system treats as the same name as "
                      "%s; rename one",
                      c->path, listed->path);
    return STRATA_OK;
}

int st_file_news_admit(strata *s, struct st_file_news *news)
{
    int code = st_path_candidates_judge(s, &news->unlisted);
    for (size_t i = 0; code == STRATA_OK && i < news->unlisted.count; i++)
        if (news->unlisted.list[i].scope != ST_SCOPE_NONE)
            code = admit(s, &news->unlisted.list[i]);

    if (code != STRATA_OK)
        news->cursor = 0; /* so the next update finds these files again */
    return code;
}

static void remark_on_missed(strata *s, const struct st_path_candidate *c,
                             st_track_remark_visit *visit, void *arg)
{
    bool is_taken = c->scope != ST_SCOPE_NONE;
    if ((!is_taken && c->skipped == NULL) || !is_present(s, c->path))
        return;

    if (is_taken) {
        if (st_files_entry(s, c->path) == NULL && !st_path_is_shared_view(s, c->path))
            visit(arg, &(struct st_remark){ST_REMARK_NOT_RECEIVED, c->path, c->rule, NULL});
        return;
    }

    visit(arg, &(struct st_remark){ST_REMARK_SKIPPED, c->path, c->skipped, NULL});
    if (!c->is_left_out && strcmp(c->skipped, ST_SKIP_EXCLUDED) != 0)
        visit(arg, &(struct st_remark){ST_REMARK_DECLINED, c->path, c->skipped, NULL});
}

/* Lists each file that has records but no entry, with the verdict of the rules. */
static int judge_all(strata *s, struct st_file_news *news)
{
    struct news_reading reading = {s, news, ""};
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, read_all(&reading));
    return code == STRATA_OK ? st_path_candidates_judge(s, &news->unlisted) : code;
}

int st_file_news_each_missed(strata *s, st_track_remark_visit *visit, void *arg)
{
    ST_AUTO(st_file_news_release) struct st_file_news news = {0};
    int code = judge_all(s, &news);
    for (size_t i = 0; code == STRATA_OK && i < news.unlisted.count; i++)
        remark_on_missed(s, &news.unlisted.list[i], visit, arg);
    return code;
}

int st_file_news_each_shared(strata *s, void (*visit)(void *arg, const char *path), void *arg)
{
    ST_AUTO(st_file_news_release) struct st_file_news news = {0};
    struct st_file_entry rule = {
        .kind = ST_ENTRY_RULE, .scope = ST_SCOPE_DIRECTORY, .path = "./", .is_whole = true};
    int code = st_files_add(s, &rule) != NULL ? judge_all(s, &news) : s->error.code;
    for (size_t i = 0; code == STRATA_OK && i < news.unlisted.count; i++) {
        const struct st_path_candidate *c = &news.unlisted.list[i];
        if (c->scope != ST_SCOPE_NONE && is_present(s, c->path))
            visit(arg, c->path);
    }
    return code;
}
