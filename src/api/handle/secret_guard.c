/* secret_guard.c - see secret_guard.h. */
#include "api/handle/secret_guard.h"

#include "base/os/file_io.h"
#include "engine/store/log/lanes.h"
#include "engine/strong/ledger/ledger.h"
#include "engine/strong/rules/cluster_state.h"
#include "engine/strong/rules/command.h"

/* --- the setting ------------------------------------------------------------------------------ */

static enum st_screening default_screening;

void st_screening_set_default(enum st_screening how)
{
    default_screening = how;
}

enum st_screening st_screening_default(void)
{
    return default_screening;
}

enum st_screening st_screening_set(strata *s, enum st_screening how)
{
    enum st_screening before = s->screening;
    s->screening = how;
    return before;
}

/* Each way to another machine leaves one of these files in the state. */
bool st_lib_has_had_remote(const strata *s)
{
    static const char *const signs[] = {"sync/remotes", "git-records",
                                        ST_CLUSTER_DIR "/" ST_CLUSTER_LEDGER_FILE};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (st_exists(st_path_in(s->log.dir, "%s", signs[i]).text))
            return true;
    return st_log_is_ephemeral(&s->log);
}

bool st_screen_is_on(const strata *s)
{
    return s == NULL || (s->screening != ST_SECRETS_ALLOWED && st_lib_has_had_remote(s));
}

/* --- the texts -------------------------------------------------------------------------------- */

static struct st_screened_text name_text(struct st_str *text, const char *field)
{
    return (struct st_screened_text){text, st_str_of(field), .role = ST_TEXT_NAME};
}

size_t st_op_texts(struct st_op *op, struct st_screened_text out[ST_SCREENED_TEXTS_MAX])
{
    /* Only hashes are stored there, and these look like keys. */
    if (st_str_equal(op->entity, ST_STR(ST_SECRETS_ENTITY)) ||
        st_str_equal(op->entity, ST_STR(ST_REDACTIONS_ENTITY)))
        return 0;

    out[0] = name_text(&op->entity, "name");
    out[1] = name_text(&op->attribute, "attribute's name");
    out[2] = (struct st_screened_text){&op->value, ST_STR("value"), .role = ST_TEXT_VALUE};
    if (op->kind == ST_OP_BEAT)
        out[2].field = ST_STR("status");
    else if (op->new_entity != 0 || st_entity_kind(op->entity) == ST_ENTITY_NUMBERED)
        out[2].field = op->attribute;
    else if (st_entity_kind(op->entity) == ST_ENTITY_FACT && st_own_entity(op->entity) == NULL)
        out[2].fact = op;
    return 3;
}

size_t st_command_texts(struct st_command *c, struct st_screened_text out[ST_SCREENED_TEXTS_MAX])
{
    /* A command line, or the error that shows that nothing has happened. */
    bool is_collected = c->kind == ST_CMD_DESCRIBE || c->kind == ST_CMD_REFUSE;
    enum st_text_role role = is_collected ? ST_TEXT_COLLECTED : ST_TEXT_VALUE;
    const char *result = c->kind == ST_CMD_CLAIM_CHECKPOINT ? "checkpoint" : "result";

    out[0] = name_text(&c->key, st_command_lease(c) != ST_LEASE_NONE ? "name" : "key");
    out[1] = name_text(&c->person, "operator's name");
    out[2] = name_text(&c->budget, "budget's name");
    out[3] = name_text(&c->unit, "unit");
    out[4] = name_text(&c->agents, "pattern for agents");
    out[5] = name_text(&c->task, "task");
    out[6] = (struct st_screened_text){&c->result, st_str_of(result), .role = role};
    out[7] = (struct st_screened_text){&c->evidence, ST_STR("reason"), .role = role};
    return 8;
}

/* Only the word before a password reveals it. In a fact, that word is in the names. */
struct st_str st_screened_bytes(const struct st_screened_text *t, struct st_buf *scratch)
{
    if (t->fact == NULL)
        return *t->text;

    st_buf_reset(scratch);
    st_buf_add_str(scratch, t->fact->entity);
    st_buf_add_char(scratch, ' ');
    st_buf_add_str(scratch, t->fact->attribute);
    st_buf_add_text(scratch, ": ");
    st_buf_add_str(scratch, *t->text);
    return scratch->failed ? *t->text : st_buf_str(scratch);
}

/* Scripts name a key or a lock after the ID of an order or a document, which looks random too. */
bool st_screened_secret_next(const struct st_screened_text *t, struct st_str *rest,
                             struct st_found_secret *out)
{
    while (st_secret_next(rest, out))
        if (t->role != ST_TEXT_NAME || strcmp(out->kind, ST_SECRET_BY_SHAPE) != 0)
            return true;
    return false;
}

/* --- known secrets ---------------------------------------------------------------------------- */

static enum st_code stop_at_secret(void *arg, struct st_str key, struct st_str value)
{
    const struct st_str *secret = arg;
    bool has_it = memmem(key.p, key.n, secret->p, secret->n) != NULL ||
                  (value.n > 0 && memmem(value.p, value.n, secret->p, secret->n) != NULL);
    return has_it ? ST_EXISTS : ST_OK;
}

/* This reads all rows, so it runs only for a secret. After a failure, the secret is not known. */
static bool rows_have(const struct st_kv *kv, struct st_str secret)
{
    enum st_code code = ST_OK;
    for (char first = '!'; code == ST_OK && first <= '~'; first++) /* a scan needs a prefix */
        code = kv->scan(kv->ctx, (struct st_str){&first, 1}, ST_STR(""), stop_at_secret, &secret);
    return code == ST_EXISTS;
}

static bool records_have(strata *s, struct st_str secret)
{
    if (st_lib_open_index(s) != STRATA_OK || st_index_begin_alone(s->index) != ST_OK)
        return false;

    bool has_it = rows_have(st_index_kv(s->index), secret);
    st_index_end(s->index);
    return has_it;
}

/* The ledger may never have left this machine. So it only vouches for its own names, which must stay usable. */
static bool ledger_has(struct st_ledger *ledger, struct st_str secret)
{
    if (ledger == NULL || st_ledger_peek(ledger) != ST_OK)
        return false;

    bool has_it = rows_have(st_ledger_rules(ledger)->kv, secret);
    st_ledger_end(ledger);
    return has_it;
}

/* --- screening -------------------------------------------------------------------------------- */

static int refuse(strata *s, const struct st_screened_text *t, const char *kind)
{
    st_lib_fail(s, ST_DENIED, "the %.*s has what looks like %s, and other machines would get it",
                (int)t->field.n, t->field.p, kind);
    return st_lib_hint(s, "leave the secret out; after a false alarm, an operator can add "
                          "--allow-secret at a terminal");
}

static int mask(strata *s, const struct st_screened_text *t, struct st_str bytes)
{
    char *copy = (char *)st_arena_text(&s->masked, bytes);
    if (copy == NULL)
        return st_lib_no_memory(s);

    st_secrets_mask(copy, bytes.n);
    t->text->p = copy + bytes.n - t->text->n;
    return STRATA_OK;
}

/* `ledger` is NULL unless the text goes there. */
static int screen_text(strata *s, const struct st_screened_text *t, struct st_ledger *ledger)
{
    if (t->text->n == 0)
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf scratch = st_buf_new();
    struct st_str bytes = st_screened_bytes(t, &scratch), rest = bytes;
    struct st_found_secret secret;
    if (!st_screened_secret_next(t, &rest, &secret) || !st_screen_is_on(s))
        return STRATA_OK;

    bool is_name = t->role == ST_TEXT_NAME;
    bool masks = t->role == ST_TEXT_COLLECTED || (!is_name && s->screening == ST_SECRETS_MASKED);
    do {
        bool is_known =
            (is_name && ledger_has(ledger, secret.text)) || records_have(s, secret.text);
        if (!is_known)
            return masks ? mask(s, t, bytes) : refuse(s, t, secret.kind);
    } while (st_screened_secret_next(t, &rest, &secret));
    return STRATA_OK;
}

static int screen_texts(strata *s, const struct st_screened_text *texts, size_t count,
                        struct st_ledger *ledger)
{
    int code = STRATA_OK;
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        code = screen_text(s, &texts[i], ledger);
    return code;
}

/* An import writes many facts or tasks, so its error has to say which one is meant. */
static void name_subject(strata *s, const struct st_record *r, const struct st_op *refused)
{
    ST_AUTO(st_buf_release) struct st_buf subject = st_buf_new();
    if (refused->new_entity == 0)
        st_buf_add_str(&subject, refused->entity);
    for (const struct st_op *op = r->ops; subject.n == 0 && op < r->ops + r->op_count; op++)
        if (op->new_entity == refused->new_entity && st_str_equal(op->attribute, ST_STR("title")))
            st_buf_add_str(&subject, op->value);
    if (subject.n == 0)
        return;

    strata_error error = s->error;
    st_secrets_mask(subject.p, subject.n);
    st_lib_fail(s, ST_DENIED, "%.200s: %s", st_buf_text(&subject), error.message);
    st_lib_hint(s, error.hint);
}

int st_screen_record(strata *s, struct st_record *r)
{
    struct st_screened_text texts[ST_SCREENED_TEXTS_MAX] = {name_text(&r->agent, "agent's name")};
    int code = screen_text(s, texts, NULL);
    for (size_t i = 0; code == STRATA_OK && i < r->op_count; i++) {
        code = screen_texts(s, texts, st_op_texts(&r->ops[i], texts), NULL);
        if (code == STRATA_DENIED)
            name_subject(s, r, &r->ops[i]);
    }
    return code;
}

int st_screen_entry(strata *s, struct st_command *commands, size_t count)
{
    struct st_str agent = st_str_of(s->agent);
    struct st_screened_text texts[ST_SCREENED_TEXTS_MAX] = {name_text(&agent, "agent's name")};
    int code = screen_text(s, texts, s->ledger);
    for (size_t i = 0; code == STRATA_OK && i < count; i++)
        code = screen_texts(s, texts, st_command_texts(&commands[i], texts), s->ledger);
    return code;
}

int st_screen_reason(strata *s, const char *person, const char *reason)
{
    struct st_str who = st_str_of(person), why = st_str_of(reason);
    struct st_screened_text texts[] = {name_text(&who, "operator's name"),
                                       name_text(&why, "reason")};
    return screen_texts(s, texts, 2, NULL);
}
