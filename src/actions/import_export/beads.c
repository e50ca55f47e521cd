/* beads.c - the statuses and times of the tracker beads. */
#include "actions/import_export/beads.h"

#include "base/pure/date.h"

bool beads_is_blocking(const char *type)
{
    return strcmp(type, "blocks") == 0 || strcmp(type, "blocked-by") == 0;
}

const char *beads_status_for(const char *state)
{
    static const char *const statuses[][2] = {
        {"open", "open"},          {BEADS_IF_FAILED, "open"}, {"done", "closed"},
        {"failed", "closed"},      {"cancelled", "closed"},   {"in_progress", "in_progress"},
        {"review", "in_progress"}, {"deferred", "deferred"},  {"pinned", "pinned"},
        {"hooked", "hooked"}};
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++)
        if (strcmp(state, statuses[i][0]) == 0)
            return statuses[i][1];
    return "blocked";
}

const char *beads_state_of(const json_t *issue)
{
    const char *status = out_json_get(issue, "status");
    const json_t *labels = json_object_get(issue, "labels");
    for (size_t i = 0; i < json_array_size(labels); i++) {
        struct st_str label = st_str_of(json_string_value(json_array_get(labels, i)));
        /* If the status has changed in beads since, the label is out of date. */
        if (st_take_text(&label, BEADS_STATE_LABEL) && label.n > 0 &&
            strcmp(beads_status_for(label.p), status) == 0)
            return label.p;
    }
    bool timed = strcmp(status, "deferred") == 0 && out_json_get(issue, "defer_until")[0] != '\0';
    /* A state that holds a group would hold its parts too. */
    bool begun = strcmp(out_json_get(issue, "issue_type"), "epic") == 0 &&
                 strcmp(status, "in_progress") == 0;
    if (status[0] == '\0' || timed || begun)
        return "open";
    if (strcmp(status, "closed") == 0)
        return "done";
    return strcmp(status, "tombstone") == 0 ? "cancelled" : status;
}

/* --- times ------------------------------------------------------------------------------------ */

static bool take_number(struct st_str *s, const char *before, size_t digits, uint64_t max,
                        int64_t *out)
{
    uint64_t value = 0;
    if (!st_take_text(s, before) || s->n < digits)
        return false;
    struct st_str part = st_take_front(s, digits);
    bool good = st_take_digits(&part, max, &value) && part.n == 0;
    *out = (int64_t)value;
    return good;
}

static bool take_clock(struct st_str *s, int64_t *ms)
{
    int64_t hour, minute, second = 0;
    if (!take_number(s, "", 2, 23, &hour) || !take_number(s, ":", 2, 59, &minute) ||
        (st_text_starts(*s, ":") && !take_number(s, ":", 2, 59, &second)))
        return false;
    *ms += ((hour * 60 + minute) * 60 + second) * 1000;
    if (st_take_text(s, "."))
        for (int64_t scale = 100; s->n > 0 && s->p[0] >= '0' && s->p[0] <= '9'; scale /= 10)
            *ms += (*st_take_front(s, 1).p - '0') * scale;
    return true;
}

static bool read_zone(struct st_str s, int64_t *ms)
{
    int64_t hour, minute = 0, sign = st_text_starts(s, "-") ? -1 : 1;
    if (s.n == 0 || st_str_equal(s, ST_STR("Z")))
        return true;
    if (!take_number(&s, sign < 0 ? "-" : "+", 2, 23, &hour) ||
        (s.n > 0 && !take_number(&s, s.p[0] == ':' ? ":" : "", 2, 59, &minute)))
        return false;
    *ms -= sign * (hour * 60 + minute) * 60000;
    return s.n == 0;
}

bool beads_time(const char *text, uint64_t *ms, bool *strict)
{
    struct st_str s = st_str_of(text);
    struct st_date d;
    if (!take_number(&s, "", 4, 9999, &d.year) || !take_number(&s, "-", 2, 12, &d.month) ||
        !take_number(&s, "-", 2, 31, &d.day) || d.month == 0 || d.day == 0)
        return false;
    int64_t at = st_date_days(d) * 86400000;
    *strict = s.n > strlen("T10:00") && s.p[0] == 'T' && s.p[strlen("T10:00")] == ':';
    if ((st_take_text(&s, "T") || st_take_text(&s, " ")) && !take_clock(&s, &at))
        return false;
    *strict = *strict && (s.n == strlen("Z") || s.n == strlen("+01:00"));
    if (!read_zone(s, &at))
        return false;
    int64_t end = st_date_days((struct st_date){10000, 1, 1}) * 86400000 - 1;
    *ms = (uint64_t)(at < 0 ? 0 : at < end ? at : end);
    return true;
}
