/* task_records.c - turns the fields of one record into a task (task_records.h). */
#include "actions/import_export/task_records.h"

#include "actions/import_export/beads.h"
#include "actions/output/escapes_and_times.h"
#include "engine/causal/task.h"
#include "engine/markdown/task_words.h"

#include <ctype.h>
#include <stdlib.h>

/* A title that is taken from the text ends here. Bytes. */
#define TITLE_FROM_TEXT_SIZE_MAX 200
/* The note that names the fields that are left out ends about here. Bytes. */
#define LEFT_OUT_SIZE_MAX 200

#define NO_BREAK_SPACE "\xc2\xa0"

/* The scopes of task_reader.fields. */
enum { FIELD_OF_NAME, IS_LEFT_OUT };

void task_reader_init(struct task_reader *r, struct import *im, const struct tracker *tracker)
{
    *r = (struct task_reader){.im = im,
                              .tracker = tracker,
                              .text = st_buf_new(),
                              .details = st_buf_new(),
                              .left_out = st_buf_new()};
}

/* The map borrows its texts, so it gets a copy of a new one. */
static size_t *entry_of(struct task_reader *r, size_t scope, struct st_str name)
{
    return st_map_at(&r->fields, scope, st_str_of(import_keep(r->im, name)));
}

enum record_field task_reader_field(struct task_reader *r, struct st_str name)
{
    size_t known = st_map_get(&r->fields, FIELD_OF_NAME, name);
    if (known != 0)
        return (enum record_field)(known - 1);

    enum record_field field = tracker_field(r->tracker, name);
    *entry_of(r, FIELD_OF_NAME, name) = (size_t)field + 1;
    return field;
}

/* --- texts ------------------------------------------------------------------------------------ */

static struct st_str trimmed(struct st_str text)
{
    for (size_t before = SIZE_MAX; text.n < before;) {
        before = text.n;
        text = st_text_trim(text, " \t\r\n");
        st_take_text(&text, NO_BREAK_SPACE);
        if (text.n >= 2 && memcmp(text.p + text.n - 2, NO_BREAK_SPACE, 2) == 0)
            text.n -= 2;
    }
    return text;
}

/* The size of a terminal's colour code at the start of the text; 0 if there is none. */
static size_t colour_size(struct st_str text)
{
    size_t size = strlen("\033[");
    if (!st_text_starts(text, "\033["))
        return 0;

    while (size < text.n && (isdigit((unsigned char)text.p[size]) || text.p[size] == ';'))
        size++;
    return size < text.n && text.p[size] == 'm' ? size + 1 : 0;
}

/* Returns a copy without control characters, which a task cannot hold. On `one_line`, each run of
 * white space becomes a space. */
static const char *keep_clean(struct import *im, struct st_str text, bool one_line)
{
    char *copy = st_arena_take(&im->texts, text.n + 1);
    size_t size = 0;
    if (!import_allocated(im, copy != NULL) || copy == NULL)
        return "";

    for (size_t i = 0; i < text.n; i++) {
        unsigned char c = (unsigned char)text.p[i];
        unsigned char next = i + 1 < text.n ? (unsigned char)text.p[i + 1] : 0xff;
        bool no_break = one_line && c == 0xc2 && next == 0xa0;
        bool blank = c == ' ' || c == '\t' || c == '\n' || c == '\r' || no_break;
        bool wide_control = c == 0xc2 && next >= 0x80 && next < 0xa0;
        i += no_break || wide_control;

        if (blank && one_line) {
            if (size > 0 && copy[size - 1] != ' ')
                copy[size++] = ' ';
        } else if (wide_control || (!blank && iscntrl(c))) {
            size_t colour = colour_size(st_text_from(text, i));
            i += colour > 0 ? colour - 1 : 0;
            import_note(im, "its colour codes and control characters were left out");
        } else if (c != '\r' || next != '\n') {
            copy[size++] = (char)c;
        }
    }
    copy[size] = '\0';
    return copy;
}

static const char *keep_line(struct task_reader *r, struct st_str text)
{
    return keep_clean(r->im, text, true);
}

static bool says_no(struct st_str value)
{
    return st_word_in(value, "false,no,n,0,none,n/a,null,undefined,-,–,—,☐");
}

static void add_detail(struct task_reader *r, struct st_str name, struct st_str value, bool listed)
{
    bool new_field = !st_str_equal(r->draft.heading, name);
    bool long_text = st_text_find(value, "\n") != NULL;
    r->draft.heading = name;

    if (new_field)
        st_buf_printf(&r->details, "\n\n%.*s:", (int)name.n, name.p);
    if (listed || !new_field)
        st_buf_add_text(&r->details, "\n- ");
    else
        st_buf_add_char(&r->details, long_text ? '\n' : ' ');
    st_buf_add_str(&r->details, value);
}

static void leave_out(struct task_reader *r, struct st_str name)
{
    if (r->left_out.n > LEFT_OUT_SIZE_MAX || st_map_get(&r->fields, IS_LEFT_OUT, name) != 0)
        return;

    *entry_of(r, IS_LEFT_OUT, name) = 1;
    name = st_text_cut(name, 40);
    st_buf_printf(&r->left_out, "%s%.*s", r->left_out.n > 0 ? ", " : "", (int)name.n, name.p);
    if (r->left_out.n > LEFT_OUT_SIZE_MAX)
        st_buf_add_text(&r->left_out, ", ...");
}

/* --- fields ----------------------------------------------------------------------------------- */

void task_record_hold(struct task_reader *r, struct st_str name, struct st_str value)
{
    char why[200];
    name = st_text_cut(name, 60);
    value = st_text_cut(value, 80);
    (void)snprintf(why, sizeof why, "%.*s: %.*s", (int)name.n, name.p, (int)value.n, value.p);
    if (r->draft.hold == NULL)
        r->draft.hold = keep_line(r, st_str_of(why));
}

static void add_reference(struct task_reader *r, enum record_field field, struct st_str name)
{
    bool nothing = says_no(name) && !st_word_in(name, "0");
    if (nothing || st_word_in(name, "nothing,no dependencies,[]"))
        return;

    size_t count = r->reference_count + 1;
    if (import_allocated(r->im,
                         st_grow(&r->references, &r->reference_cap, count, sizeof *r->references)))
        r->references[r->reference_count++] =
            (struct task_reference){r->count + 1, field, import_keep(r->im, name)};
}

static void read_priority(struct task_reader *r, struct st_str value)
{
    struct task_record *record = &r->draft.record;
    const char *text = keep_line(r, value);
    int64_t number;

    if (import_whole_number(text, &number) && number >= 0) {
        record->rank = number;
        record->item.priority = number < 4 ? (int)number : 4;
        return;
    }

    record->item.priority = st_word_priority(st_str_of(text));
    if (record->item.priority < 0 && !says_no(value) && !st_word_in(value, "no priority"))
        import_note(r->im, "the priority \"%.40s\" is unknown; such tasks get 2", text);
}

/* An agent's name with @ would mean an agent on a certain copy. So "@ann" and "ann@example.org"
 * both become "ann". */
static void read_agent(struct task_reader *r, struct st_str value)
{
    st_take_text(&value, "@");
    struct st_str name = trimmed(st_take_until(&value, '@'));
    if (r->draft.record.item.agent != NULL || st_word_is_none(name))
        return;

    r->draft.record.item.agent = keep_line(r, name);
    import_note(r->im, "a task with an assignee goes only to the agent of that name");
}

static struct st_str take_letters(struct st_str *text)
{
    size_t size = 0;
    while (size < text->n && isalpha((unsigned char)text->p[size]))
        size++;
    return st_take_front(text, size);
}

static bool label_holds(struct st_str label)
{
    struct st_str rest = label;
    struct st_str first = take_letters(&rest);

    return st_word_in(first, "blocked,waiting,awaiting,hold,paused,deferred,postponed") ||
           st_word_in(label, "on hold,wontfix,won't fix,duplicate,invalid,icebox,draft,triage,"
                             "in progress,wip,do not start,do not work,not ready,needs approval,"
                             "pending approval,needs decision,needs discussion,needs info,"
                             "needs triage,needs design,needs human");
}

/* "priority: high", "prio:p1", "P1", "status/blocked". A bare "high" may be about anything. */
static void read_label(struct task_reader *r, struct st_str name, struct st_str label)
{
    size_t start = label.n;
    while (start > 0 && label.p[start - 1] != ':' && label.p[start - 1] != '/')
        start--;
    struct st_str last = trimmed(st_text_from(label, start));
    while (last.n > 0 && (unsigned char)last.p[0] >= 0x80) /* an emoji */
        last = trimmed(st_text_from(last, 1));

    if (label_holds(label) || label_holds(last))
        task_record_hold(r, name, label);

    struct st_str level = label;
    bool named = st_word_in(take_letters(&level), "priority,prio") && level.n > 0;
    bool code = label.n == 2 && tolower((unsigned char)label.p[0]) == 'p';
    int *priority = &r->draft.record.item.priority;
    if (*priority < 0 && (named || code))
        *priority = st_word_priority(named ? st_text_from(level, 1) : label);
}

static void read_not_before(struct task_reader *r, struct st_str name, struct st_str value)
{
    char stamp[OUT_STAMP_SIZE];
    uint64_t ms;
    bool strict;

    if (beads_time(keep_line(r, value), &ms, &strict)) {
        out_stamp(ms, stamp);
        r->draft.record.item.not_before = import_keep(r->im, st_str_of(stamp));
    } else if (!says_no(value)) {
        task_record_hold(r, name, value);
    }
}

static void read_url(struct task_reader *r, struct st_str url)
{
    struct st_str repository, number;
    if (!task_url_parts(url, &repository, &number))
        return;

    r->draft.record.scope = keep_line(r, repository);
    if (r->draft.record.id == NULL)
        r->draft.record.id = keep_line(r, number);
}

/* Where a field goes that a record has once; NULL for the others. */
static const char **place_of(struct record_draft *d, enum record_field field)
{
    switch (field) {
    case FIELD_ID:
        return &d->record.id;
    case FIELD_ALIAS:
        return &d->record.alias;
    case FIELD_TITLE:
        return &d->record.item.title;
    case FIELD_NAME:
        return &d->name;
    case FIELD_STATUS:
        return &d->status;
    case FIELD_DONE:
        return &d->done;
    case FIELD_CATEGORY:
        return &d->category;
    case FIELD_RESOLUTION:
        return &d->resolution;
    default:
        return NULL;
    }
}

/* Returns whether the text of the task should have the field too. */
static bool read_field(struct task_reader *r, enum record_field field, struct st_str name,
                       struct st_str value)
{
    struct record_draft *d = &r->draft;

    switch (field) {
    case FIELD_TEXT:
        st_buf_add_text(&r->text, r->text.n > 0 ? "\n\n" : "");
        st_buf_add_str(&r->text, value);
        return false;
    case FIELD_URL:
        read_url(r, value);
        return st_text_find(value, "/repos/") == NULL;
    case FIELD_CANCELLED:
        d->cancelled |= !says_no(value);
        return false;
    case FIELD_HOLD:
        if (!says_no(value))
            task_record_hold(r, name, value);
        return !says_no(value);
    case FIELD_APPROVED:
        if (!st_word_in(value, "true,yes,y,1,x,approved"))
            task_record_hold(r, name, value);
        return true;
    case FIELD_NOT_BEFORE:
        read_not_before(r, name, value);
        return false;
    case FIELD_PRIORITY:
        read_priority(r, value);
        return false;
    case FIELD_AGENT:
        read_agent(r, value);
        return false;
    case FIELD_LABEL:
        while (value.n > 0)
            read_label(r, name, trimmed(st_take_until(&value, ',')));
        return true;
    case FIELD_TYPE:
        d->record.is_epic = st_word_in(value, "epic");
        return false;
    case FIELD_PARENT:
    case FIELD_DEPENDS:
    case FIELD_BLOCKS:
        add_reference(r, field, value);
        return false;
    case FIELD_NO_TASK:
        d->no_task = true;
        return false;
    case FIELD_OTHER:
        if (!r->tracker->keeps_others)
            leave_out(r, name);
        return r->tracker->keeps_others;
    default:
        return field != FIELD_IGNORED;
    }
}

void task_record_begin(struct task_reader *r)
{
    r->draft = (struct record_draft){.record = {.item.priority = STRATA_PRIORITY_NONE,
                                                .scope = "",
                                                .file = r->im->file,
                                                .line = r->im->line,
                                                .rank = INT64_MAX},
                                     .first_reference = r->reference_count};
    st_buf_reset(&r->text);
    st_buf_reset(&r->details);
}

void task_record_add(struct task_reader *r, struct st_str name, struct st_str value, bool listed)
{
    enum record_field field = task_reader_field(r, name);
    r->has_state |= field == FIELD_STATUS || field == FIELD_DONE;
    value = trimmed(value);
    if (value.n == 0 && field == FIELD_APPROVED)
        task_record_hold(r, name, ST_STR("(empty)"));
    if (value.n == 0)
        return;

    const char **place = place_of(&r->draft, field);
    r->draft.has_fields = true;
    if (place != NULL && *place == NULL)
        *place = keep_line(r, value);
    else if (place != NULL ? !import_is_word(*place, keep_line(r, value))
                           : read_field(r, field, name, value))
        add_detail(r, name, value, listed);
}

/* --- the state -------------------------------------------------------------------------------- */

static bool means_cancelled(const char *word)
{
    return st_word_in(st_str_of(word),
                      "duplicate,not planned,won't do,won’t do,won't fix,wontfix,rejected,declined,"
                      "cannot reproduce,invalid,obsolete,cancelled,canceled");
}

/* NULL if the status is unknown. */
static const char *known_state(const char *status)
{
    if (means_cancelled(status))
        return "cancelled";
    if (st_word_in(st_str_of(status), "selected for development,reopened,no,false"))
        return "open";
    if (st_word_in(st_str_of(status), "yes,true"))
        return "done";
    return st_word_known_state(st_str_of(status));
}

static bool says_done(const char *value)
{
    bool is_date = strlen(value) >= strlen("1/1/26") && strpbrk(value, "0123456789") != NULL &&
                   strpbrk(value, "-/.:") != NULL && strchr(value, '%') == NULL;
    return is_date || st_word_in(st_str_of(value), "true,yes,y,1,x,✓,✔,✅,☑,100%,done");
}

static const char *state_of_status(struct task_reader *r)
{
    struct record_draft *d = &r->draft;
    const char *state = d->status != NULL ? known_state(d->status) : "open";
    if (state != NULL)
        return state;
    if (import_is_word(d->category, "done"))
        return "done";

    struct st_str word = st_word_state(&r->words, st_str_of(d->status));
    if (!st_word_in(word, "open,done,cancelled,failed"))
        task_record_hold(r, ST_STR("status"), st_str_of(d->status));
    return import_keep(r->im, word);
}

static bool means(const char *word, enum st_task_state state)
{
    return st_task_state_of(st_str_of(word)) == state;
}

static const char *state_of(struct task_reader *r)
{
    struct record_draft *d = &r->draft;
    const char *state = state_of_status(r);

    if (d->cancelled || means(state, ST_TASK_CANCELLED))
        return "cancelled";
    if (d->done != NULL && says_done(d->done)) {
        state = "done";
    } else if (d->done != NULL && (!says_no(st_str_of(d->done)) || means(state, ST_TASK_DONE))) {
        task_record_hold(r, ST_STR("done"), st_str_of(d->done));
        state = "open";
    }

    if (means(state, ST_TASK_DONE) && means_cancelled(d->resolution))
        return "cancelled";
    if (means(state, ST_TASK_OPEN))
        return d->hold != NULL ? "held" : NULL;
    return state;
}

/* --- the end of a record ---------------------------------------------------------------------- */

static void find_title(struct task_reader *r)
{
    struct record_draft *d = &r->draft;
    struct st_str text = st_buf_str(&r->text);

    if (d->record.item.title != NULL && d->name != NULL)
        add_detail(r, ST_STR("name"), st_str_of(d->name), false);
    if (d->record.item.title == NULL)
        d->record.item.title = d->name;
    if (d->record.item.title == NULL && text.n > 0)
        d->record.item.title =
            keep_line(r, st_text_cut(st_take_until(&text, '\n'), TITLE_FROM_TEXT_SIZE_MAX));
}

static void keep_text(struct task_reader *r, strata_task_item *item)
{
    st_buf_add_str(&r->text, st_buf_str(&r->details));
    struct st_str text = trimmed(st_buf_str(&r->text));
    if (!import_allocated(r->im, !r->text.failed && !r->details.failed) || text.n == 0)
        return;

    if (text.n > STRATA_VALUE_SIZE_MAX)
        import_doubt(r->im, "the text of `%.60s` is cut after %d bytes", item->title,
                     STRATA_VALUE_SIZE_MAX);
    item->data = keep_clean(r->im, st_text_cut(text, STRATA_VALUE_SIZE_MAX), false);
    item->data_size = strlen(item->data);
}

/* Returns whether the record is a task. */
static bool complete(struct task_reader *r)
{
    struct record_draft *d = &r->draft;
    strata_task_item *item = &d->record.item;

    find_title(r);
    if (!d->has_fields || r->im->code != STRATA_OK)
        return false;
    if (d->no_task || st_str_of(item->title).n == 0) {
        import_unread(r->im, r->im->line, r->im->line, "%s",
                      d->no_task ? "it is a pull request" : "it has no title");
        return false;
    }

    if (r->tracker->links_in_text)
        task_record_read_text_links(r);
    item->state = state_of(r);
    if (d->hold != NULL && !task_is_finished(item))
        import_doubt(r->im, "`%.60s` is on hold, because of `%s`", item->title, d->hold);

    keep_text(r, item);
    import_check_task(r->im, item);
    return r->im->code == STRATA_OK &&
           import_allocated(r->im, st_grow(&r->records, &r->cap, r->count + 2, sizeof *r->records));
}

size_t task_record_end(struct task_reader *r)
{
    if (!complete(r)) {
        r->reference_count = r->draft.first_reference;
        return 0;
    }
    r->records[++r->count] = r->draft.record;
    return r->count;
}

int task_reader_finish(struct task_reader *r)
{
    struct import *im = r->im;

    if (im->code == STRATA_OK && r->count > 0)
        task_records_link(r);
    if (im->code == STRATA_OK) {
        im->file = NULL;
        im->line = 0;
        im->global_keys = r->tracker->global_keys;
        if (r->left_out.n > 0)
            import_note(im, "these fields are left out: %.*s", (int)r->left_out.n, r->left_out.p);
        if (r->count > 0 && !r->has_state)
            import_note(im, "no field gives the state, so all tasks count as open");
    }

    import_allocated(im, st_map_release(&r->fields) && !r->words.failed);
    st_md_release(&r->words);
    st_buf_release(&r->text);
    st_buf_release(&r->details);
    st_buf_release(&r->left_out);
    free(r->records);
    free(r->references);
    return im->code;
}
