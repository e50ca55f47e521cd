/*
 * budget_rows.c - the rows of budget.h. Numbers are varints, and texts have their length before them.
 *   'E'  unit ask-above time clock ns generation lines; then for each limit: pattern flags per amount
 *   'J'  state known time asked cost key agent task
 *   'G'  spent set-aside
 */
#include "engine/strong/rules/budget.h"
#include "engine/strong/rules/rules_internal.h"

#define FLAG_OF_TASKS 1U
#define FLAG_EACH     2U

void st_budget_text(char *out, size_t size, struct st_str text)
{
    size_t n = text.n < size ? text.n : size - 1;
    if (n > 0)
        memcpy(out, text.p, n);
    out[n] = '\0';
}

static bool take_text(struct st_str *row, char *out, size_t size)
{
    struct st_str text;
    bool valid = st_row_take_bytes(row, &text) && text.n < size;
    if (valid)
        st_budget_text(out, size, text);
    return valid;
}

static struct st_buf *key_of(struct st_buf *key, char kind, struct st_str name)
{
    st_buf_reset(key);
    st_buf_add_char(key, kind);
    st_row_add_name(key, name);
    return key;
}

static struct st_str name_in(struct st_str key)
{
    st_take_front(&key, 1);
    return st_take_until(&key, '\0');
}

static enum st_code get(struct st_rules *l, const struct st_buf *key, struct st_str *row)
{
    return key->failed ? ST_NO_MEMORY : l->kv->get(l->kv->ctx, st_buf_str(key), row);
}

struct scan {
    struct st_rules *l;
    const struct st_budget *b;
    st_budget_visit *visit_budget;
    st_spend_visit *visit_line;
    void *arg;
};

static enum st_code each_of_budget(struct scan s, char kind, st_row_visit *visit)
{
    ST_AUTO(st_buf_release) struct st_buf prefix = {.alloc = s.l->alloc};
    if (key_of(&prefix, kind, st_str_of(s.b->name))->failed)
        return ST_NO_MEMORY;
    return st_rules_each_row(s.l, st_buf_str(&prefix), ST_STR(""), visit, &s);
}

/* --- budgets ---------------------------------------------------------------------------------- */

static bool take_limit(struct st_str *row, struct st_limit *out)
{
    unsigned flags = 0, per = 0;
    bool valid = take_text(row, out->pattern, sizeof out->pattern) &&
                 st_row_take_byte(row, FLAG_OF_TASKS | FLAG_EACH, &flags) &&
                 st_row_take_byte(row, ST_PER_COUNT - 1, &per) && st_take_varint(row, &out->amount);
    out->of_tasks = (flags & FLAG_OF_TASKS) != 0;
    out->each = (flags & FLAG_EACH) != 0;
    out->per = (enum st_per)per;
    return valid;
}

enum st_code st_budget_read(struct st_rules *l, struct st_str name, struct st_budget *out)
{
    struct st_str row;
    *out = (struct st_budget){.ask_above = UINT64_MAX};
    st_budget_text(out->name, sizeof out->name, name);
    enum st_code code = get(l, key_of(&l->key, 'E', name), &row);
    if (code != ST_OK)
        return code;
    bool valid = take_text(&row, out->unit, sizeof out->unit) &&
                 st_take_varint(&row, &out->ask_above) && st_take_varint(&row, &out->time_ms) &&
                 st_take_varint(&row, &out->clock) && st_take_varint(&row, &out->clock_ns) &&
                 st_take_varint(&row, &out->generation) && st_take_varint(&row, &out->lines);
    while (valid && row.n > 0)
        valid = out->count < ST_BUDGET_LIMITS_MAX && take_limit(&row, &out->limits[out->count++]);
    return valid ? ST_OK : ST_DAMAGED;
}

enum st_code st_budget_write(struct st_rules *l, const struct st_budget *b)
{
    const uint64_t numbers[] = {b->ask_above, b->time_ms,    b->clock,
                                b->clock_ns,  b->generation, b->lines};
    st_buf_reset(&l->value);
    st_row_add_bytes(&l->value, st_str_of(b->unit));
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++)
        st_buf_add_varint(&l->value, numbers[i]);
    for (const struct st_limit *limit = b->limits; limit < b->limits + b->count; limit++) {
        st_row_add_bytes(&l->value, st_str_of(limit->pattern));
        st_buf_add_varint(&l->value,
                          (limit->of_tasks ? FLAG_OF_TASKS : 0) | (limit->each ? FLAG_EACH : 0));
        st_buf_add_varint(&l->value, limit->per);
        st_buf_add_varint(&l->value, limit->amount);
    }
    return st_kv_put(l->kv, key_of(&l->key, 'E', st_str_of(b->name)), &l->value);
}

static enum st_code visit_budget(void *arg, struct st_str key, struct st_str row)
{
    const struct scan *s = arg;
    struct st_budget b;
    (void)row;
    enum st_code code = st_budget_read(s->l, name_in(key), &b);
    return code == ST_OK ? s->visit_budget(s->arg, &b) : code;
}

enum st_code st_budget_each(struct st_rules *l, st_budget_visit *visit, void *arg)
{
    struct scan s = {l, .visit_budget = visit, .arg = arg};
    return st_rules_each_row(l, ST_STR("E"), ST_STR(""), visit_budget, &s);
}

/* --- lines ------------------------------------------------------------------------------------ */

static struct st_buf *key_of_line(struct st_rules *l, const struct st_budget *b, uint64_t number)
{
    st_row_add_u64(key_of(&l->key, 'J', st_str_of(b->name)), number);
    return &l->key;
}

static enum st_code line_decode(struct st_str row, struct st_spend *out)
{
    unsigned state = 0, known = 0;
    bool valid = st_row_take_byte(&row, ST_SPEND_RETURNED, &state) &&
                 st_row_take_byte(&row, ST_COST_REPORTED, &known) &&
                 st_take_varint(&row, &out->time_ms) && st_take_varint(&row, &out->asked) &&
                 st_take_varint(&row, &out->cost) && take_text(&row, out->key, sizeof out->key) &&
                 take_text(&row, out->agent, sizeof out->agent) &&
                 take_text(&row, out->task, sizeof out->task) && row.n == 0;
    out->state = (enum st_spend_state)state;
    out->known = (enum st_cost)known;
    return valid ? ST_OK : ST_DAMAGED;
}

enum st_code st_spend_read(struct st_rules *l, struct st_str key, struct st_budget *b,
                           struct st_spend *out)
{
    struct st_str row, name;
    enum st_code code = get(l, key_of(&l->key, 'S', key), &row);
    if (code != ST_OK)
        return code;
    if (!st_row_take_bytes(&row, &name) || !st_take_varint(&row, &out->number))
        return ST_DAMAGED;
    code = st_budget_read(l, name, b);
    if (code == ST_OK)
        code = get(l, key_of_line(l, b, out->number), &row);
    if (code == ST_OK)
        code = line_decode(row, out);
    return code == ST_NOT_FOUND ? ST_DAMAGED : code;
}

enum st_code st_spend_write(struct st_rules *l, const struct st_budget *b,
                            const struct st_spend *line, bool last)
{
    const uint64_t numbers[] = {line->state, line->known, line->time_ms, line->asked, line->cost};
    struct st_str key = st_str_of(line->key);
    st_buf_reset(&l->value);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++)
        st_buf_add_varint(&l->value, numbers[i]);
    st_row_add_bytes(&l->value, key);
    st_row_add_bytes(&l->value, st_str_of(line->agent));
    st_row_add_bytes(&l->value, st_str_of(line->task));
    enum st_code code = st_kv_put(l->kv, key_of_line(l, b, line->number), &l->value);
    if (code != ST_OK || !last)
        return code;
    st_buf_reset(&l->value);
    st_row_add_bytes(&l->value, st_str_of(b->name));
    st_buf_add_varint(&l->value, line->number);
    code = st_kv_put(l->kv, key_of(&l->key, 'S', key), &l->value);
    return code == ST_OK
               ? st_kv_mark(l->kv, key_of(&l->key, 'I', key), line->state == ST_SPEND_UNSETTLED)
               : code;
}

static enum st_code visit_line(void *arg, struct st_str key, struct st_str row)
{
    const struct scan *s = arg;
    struct st_spend line;
    (void)st_take_until(&key, '\0');
    enum st_code code = st_row_take_u64(&key, &line.number) ? line_decode(row, &line) : ST_DAMAGED;
    return code == ST_OK ? s->visit_line(s->arg, s->b, &line) : code;
}

enum st_code st_spend_each(struct st_rules *l, const struct st_budget *b, st_spend_visit *visit,
                           void *arg)
{
    return each_of_budget((struct scan){l, b, .visit_line = visit, .arg = arg}, 'J', visit_line);
}

static enum st_code visit_unsettled(void *arg, struct st_str key, struct st_str row)
{
    const struct scan *s = arg;
    struct st_budget b;
    struct st_spend line;
    (void)row;
    enum st_code code = st_spend_read(s->l, name_in(key), &b, &line);
    return code == ST_OK ? s->visit_line(s->arg, &b, &line) : code;
}

enum st_code st_spend_each_unsettled(struct st_rules *l, st_spend_visit *visit, void *arg)
{
    struct scan s = {l, .visit_line = visit, .arg = arg};
    return st_rules_each_row(l, ST_STR("I"), ST_STR(""), visit_unsettled, &s);
}

/* --- sums ------------------------------------------------------------------------------------- */

static struct st_buf *key_of_period(struct st_rules *l, const struct st_budget *b, size_t index,
                                    uint64_t time_ms)
{
    st_buf_add_char(key_of(&l->key, 'G', st_str_of(b->name)), (char)index);
    st_row_add_u64(&l->key, st_period_of(b->limits[index].per, time_ms).start_ms);
    return &l->key;
}

static struct st_buf *key_of_sums(struct st_rules *l, const struct st_budget *b, size_t index,
                                  const struct st_spend *line)
{
    const char *name = b->limits[index].of_tasks ? line->task : line->agent;
    st_row_add_name(key_of_period(l, b, index, line->time_ms),
                    st_str_of(b->limits[index].each ? name : ""));
    return &l->key;
}

static enum st_code keep_higher(void *arg, struct st_str key, struct st_str row)
{
    struct st_sums *highest = arg, sums;
    (void)key;
    if (!st_take_varint(&row, &sums.spent) || !st_take_varint(&row, &sums.set_aside) || row.n != 0)
        return ST_DAMAGED;
    if (sums.spent + sums.set_aside >= highest->spent + highest->set_aside)
        *highest = sums;
    return ST_OK;
}

enum st_code st_sums_read(struct st_rules *l, const struct st_budget *b, size_t index,
                          const struct st_spend *line, struct st_sums *out)
{
    struct st_str row;
    *out = (struct st_sums){0};
    enum st_code code = get(l, key_of_sums(l, b, index, line), &row);
    if (code == ST_OK)
        code = keep_higher(out, ST_STR(""), row);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

enum st_code st_sums_highest(struct st_rules *l, const struct st_budget *b, size_t index,
                             uint64_t time_ms, struct st_sums *out)
{
    *out = (struct st_sums){0};
    return st_kv_each(l->kv, key_of_period(l, b, index, time_ms), keep_higher, out);
}

enum st_code st_sums_write(struct st_rules *l, const struct st_budget *b, size_t index,
                           const struct st_spend *line, struct st_sums sums)
{
    st_buf_reset(&l->value);
    st_buf_add_varint(&l->value, sums.spent);
    st_buf_add_varint(&l->value, sums.set_aside);
    return st_kv_put(l->kv, key_of_sums(l, b, index, line), &l->value);
}

static enum st_code delete_row(void *arg, struct st_str key, struct st_str row)
{
    const struct st_kv *kv = ((const struct scan *)arg)->l->kv;
    (void)row;
    return kv->del(kv->ctx, key);
}

enum st_code st_sums_clear(struct st_rules *l, const struct st_budget *b)
{
    return each_of_budget((struct scan){.l = l, .b = b}, 'G', delete_row);
}
