/*
 * command.c - checking, encoding and decoding commands. The format is in command.h.
 *
 * One table describes the fields, another says which fields each kind has. Check, encoder and
 * decoder all follow them, so they cannot differ.
 */
#include "engine/strong/rules/command.h"

#include "base/pure/base64.h"
#include "engine/core/record_internal.h"
#include "engine/strong/rules/glob.h"

/* In the order of the encoding. */
enum field {
    F_TIME,
    F_KEY,
    F_TOKEN,
    F_PARAMETERS,
    F_CLASS,
    F_VALID,
    F_APPROVAL,
    F_OUTCOME,
    F_LEASE,
    F_TAKEOVER,
    F_SHARED,
    F_QUIESCENT,
    F_CHECK,
    F_PERSON,
    F_EVIDENCE,
    F_LIMIT,
    F_SUCCESSOR,
    F_GENERATION,
    F_POSITION,
    F_FORCED,
    F_ALTERNATIVE,
    F_RUN,
    F_DEADLINE,
    F_TASK,
    F_MACHINE,
    F_WRONG_CLOCK,
    F_BUDGET,
    F_AMOUNT,
    F_UNIT,
    F_PER,
    F_ASK_ABOVE,
    F_AGENTS,
    F_EACH,
    F_UP_TO,
    F_RESULT,
    F_COUNT,
};

#define WORDS_MAX ST_PER_COUNT
static const char *const classes[WORDS_MAX] = {"naked", "keyed", "queryable", "idempotent"};
static const char *const leases[WORDS_MAX] = {"lock", "claim", "agent", "path"};
static const char *const outcomes[WORDS_MAX] = {"committed", "failed", "retry"};

static const struct {
    const char *key;
    enum { NUMBER, HEX, AMOUNT, FLAG, TEXT, WORD, BYTES, DEADLINE, HASH } type;
    size_t offset;
    const char *const *words; /* a WORD is an enum, written as one of these */
} fields[F_COUNT] = {
    [F_TIME] = {"t", NUMBER, offsetof(struct st_command, time_ms), NULL},
    [F_KEY] = {"k", TEXT, offsetof(struct st_command, key), NULL},
    [F_TOKEN] = {"n", NUMBER, offsetof(struct st_command, token), NULL},
    [F_PARAMETERS] = {"h", HASH, offsetof(struct st_command, parameters), NULL},
    [F_CLASS] = {"c", WORD, offsetof(struct st_command, class), classes},
    [F_VALID] = {"v", NUMBER, offsetof(struct st_command, valid_until_ms), NULL},
    [F_APPROVAL] = {"ap", FLAG, offsetof(struct st_command, needs_approval), NULL},
    [F_OUTCOME] = {"oc", WORD, offsetof(struct st_command, outcome), outcomes},
    [F_LEASE] = {"l", WORD, offsetof(struct st_command, lease), leases},
    [F_TAKEOVER] = {"to", FLAG, offsetof(struct st_command, takeover), NULL},
    [F_SHARED] = {"sh", FLAG, offsetof(struct st_command, shared), NULL},
    [F_QUIESCENT] = {"q", FLAG, offsetof(struct st_command, quiescent), NULL},
    [F_CHECK] = {"ck", FLAG, offsetof(struct st_command, by_check), NULL},
    [F_PERSON] = {"by", TEXT, offsetof(struct st_command, person), NULL},
    [F_EVIDENCE] = {"ev", TEXT, offsetof(struct st_command, evidence), NULL},
    [F_LIMIT] = {"li", NUMBER, offsetof(struct st_command, limit_ms), NULL},
    [F_SUCCESSOR] = {"su", TEXT, offsetof(struct st_command, successor), NULL},
    [F_GENERATION] = {"g", NUMBER, offsetof(struct st_command, generation), NULL},
    [F_POSITION] = {"p", NUMBER, offsetof(struct st_command, position), NULL},
    [F_FORCED] = {"f", FLAG, offsetof(struct st_command, forced), NULL},
    [F_ALTERNATIVE] = {"al", FLAG, offsetof(struct st_command, alternative), NULL},
    [F_RUN] = {"ru", NUMBER, offsetof(struct st_command, run), NULL},
    [F_DEADLINE] = {"d", DEADLINE, offsetof(struct st_command, deadline), NULL},
    [F_TASK] = {"ta", TEXT, offsetof(struct st_command, task), NULL},
    [F_MACHINE] = {"m", HEX, offsetof(struct st_command, machine), NULL},
    [F_WRONG_CLOCK] = {"wc", FLAG, offsetof(struct st_command, wrong_clock), NULL},
    [F_BUDGET] = {"bu", TEXT, offsetof(struct st_command, budget), NULL},
    [F_AMOUNT] = {"am", AMOUNT, offsetof(struct st_command, amount), NULL},
    [F_UNIT] = {"un", TEXT, offsetof(struct st_command, unit), NULL},
    [F_PER] = {"pe", WORD, offsetof(struct st_command, per), st_per_names},
    [F_ASK_ABOVE] = {"ab", AMOUNT, offsetof(struct st_command, ask_above), NULL},
    [F_AGENTS] = {"ag", TEXT, offsetof(struct st_command, agents), NULL},
    [F_EACH] = {"ea", FLAG, offsetof(struct st_command, each), NULL},
    [F_UP_TO] = {"up", FLAG, offsetof(struct st_command, up_to), NULL},
    [F_RESULT] = {"re", BYTES, offsetof(struct st_command, result), NULL},
};
_Static_assert(sizeof(enum st_outcome) == sizeof(unsigned), "a WORD is accessed as unsigned");

#define BIT(f) (UINT64_C(1) << (f))
#define KEY    BIT(F_KEY)

/* The fields that each kind must have and may have. The time is always allowed. */
static const struct {
    const char *name;
    uint64_t must, may;
} kinds[] = {
    [ST_CMD_PROPOSE] = {"propose", KEY | BIT(F_PARAMETERS) | BIT(F_CLASS),
                        BIT(F_VALID) | BIT(F_APPROVAL) | BIT(F_DEADLINE)},
    [ST_CMD_APPROVE] = {"approve", KEY, BIT(F_PERSON) | BIT(F_EVIDENCE)},
    [ST_CMD_REJECT] = {"reject", KEY | BIT(F_EVIDENCE), BIT(F_PERSON)},
    [ST_CMD_GRANT] = {"grant", KEY, BIT(F_RUN) | BIT(F_DEADLINE)},
    [ST_CMD_START] = {"start", KEY, BIT(F_TOKEN)},
    [ST_CMD_RENEW] = {"renew", KEY | BIT(F_TOKEN), BIT(F_DEADLINE)},
    [ST_CMD_REPORT] = {"report", KEY, BIT(F_TOKEN) | BIT(F_RESULT)},
    [ST_CMD_REFUSE] = {"refuse", KEY | BIT(F_EVIDENCE), BIT(F_TOKEN) | BIT(F_RESULT)},
    [ST_CMD_LAPSE] = {"lapse", KEY | BIT(F_TOKEN), BIT(F_DEADLINE)},
    [ST_CMD_EXPIRE] = {"expire", KEY, BIT(F_TOKEN) | BIT(F_DEADLINE)},
    [ST_CMD_REISSUE] = {"reissue", KEY, 0},
    [ST_CMD_SETTLE] = {"settle", KEY | BIT(F_OUTCOME) | BIT(F_EVIDENCE),
                       BIT(F_TOKEN) | BIT(F_PERSON) | BIT(F_QUIESCENT) | BIT(F_CHECK) |
                           BIT(F_RESULT)},
    [ST_CMD_AGAIN] = {"again", KEY | BIT(F_EVIDENCE),
                      BIT(F_PERSON) | BIT(F_VALID) | BIT(F_DEADLINE)},
    [ST_CMD_PRUNE] = {"prune", BIT(F_LIMIT), KEY},
    [ST_CMD_CLEAR] = {"clear", BIT(F_EVIDENCE), KEY | BIT(F_PERSON) | BIT(F_QUIESCENT)},
    [ST_CMD_LEASE_ACQUIRE] = {"lease-acquire", KEY | BIT(F_LEASE),
                              BIT(F_TOKEN) | BIT(F_TAKEOVER) | BIT(F_SHARED) | BIT(F_ALTERNATIVE) |
                                  BIT(F_RUN) | BIT(F_DEADLINE)},
    [ST_CMD_LEASE_RENEW] = {"lease-renew", KEY | BIT(F_LEASE) | BIT(F_TOKEN), BIT(F_DEADLINE)},
    [ST_CMD_LEASE_RELEASE] = {"lease-release", KEY | BIT(F_LEASE) | BIT(F_TOKEN), 0},
    [ST_CMD_LEASE_LAPSE] = {"lease-lapse", KEY | BIT(F_LEASE) | BIT(F_TOKEN), BIT(F_DEADLINE)},
    [ST_CMD_REARM] = {"rearm", KEY | BIT(F_DEADLINE), BIT(F_TOKEN)},
    [ST_CMD_LEASE_REARM] = {"lease-rearm", KEY | BIT(F_LEASE) | BIT(F_TOKEN) | BIT(F_DEADLINE), 0},
    [ST_CMD_RESERVE] = {"reserve", KEY,
                        BIT(F_TOKEN) | BIT(F_SHARED) | BIT(F_EVIDENCE) | BIT(F_DEADLINE)},
    [ST_CMD_UNRESERVE] = {"unreserve", KEY | BIT(F_TOKEN), 0},
    [ST_CMD_SEAL] = {"seal", BIT(F_SUCCESSOR), BIT(F_POSITION) | BIT(F_PERSON) | BIT(F_EVIDENCE)},
    [ST_CMD_GENERATION] = {"generation", BIT(F_SUCCESSOR) | BIT(F_GENERATION),
                           BIT(F_POSITION) | BIT(F_FORCED) | BIT(F_PERSON) | BIT(F_EVIDENCE)},
    [ST_CMD_CLAIM_CHECKPOINT] = {"claim-checkpoint", KEY | BIT(F_TOKEN),
                                 BIT(F_DEADLINE) | BIT(F_RESULT)},
    [ST_CMD_CLAIM_FINISH] = {"claim-finish", KEY | BIT(F_OUTCOME), BIT(F_TOKEN) | BIT(F_RESULT)},
    [ST_CMD_CLAIM_REOPEN] = {"claim-reopen", KEY, BIT(F_TOKEN) | BIT(F_EVIDENCE)},
    [ST_CMD_CLAIM_COPIED] = {"claim-copied", BIT(F_POSITION), 0},
    [ST_CMD_DESCRIBE] = {"describe", KEY | BIT(F_PARAMETERS),
                         BIT(F_EVIDENCE) | BIT(F_TASK) | BIT(F_RESULT)},
    [ST_CMD_ORIGIN] = {"origin", BIT(F_MACHINE), BIT(F_CHECK) | BIT(F_WRONG_CLOCK)},
    [ST_CMD_RUN_ENDED] = {"run-ended", KEY | BIT(F_TOKEN), BIT(F_PERSON) | BIT(F_EVIDENCE)},
    [ST_CMD_BUDGET_SET] = {"budget-set", KEY | BIT(F_UNIT) | BIT(F_PER),
                           BIT(F_AMOUNT) | BIT(F_APPROVAL) | BIT(F_ASK_ABOVE) | BIT(F_AGENTS) |
                               BIT(F_TASK) | BIT(F_EACH) | BIT(F_FORCED) | BIT(F_PERSON) |
                               BIT(F_DEADLINE)},
    [ST_CMD_BUDGET_REMOVE] = {"budget-remove", KEY, BIT(F_AGENTS) | BIT(F_TASK) | BIT(F_PERSON)},
    [ST_CMD_BUDGET_CONFIRM] = {"budget-confirm", KEY,
                               BIT(F_AMOUNT) | BIT(F_PERSON) | BIT(F_DEADLINE)},
    [ST_CMD_SET_ASIDE] = {"set-aside", KEY | BIT(F_PARAMETERS) | BIT(F_BUDGET),
                          BIT(F_AMOUNT) | BIT(F_UP_TO) | BIT(F_TASK) | BIT(F_DEADLINE)},
    [ST_CMD_SPEND_SETTLE] = {"spend-settle", KEY, BIT(F_AMOUNT) | BIT(F_UP_TO) | BIT(F_PERSON)},
};

static bool kind_valid(enum st_command_kind k)
{
    return k >= ST_CMD_PROPOSE && (size_t)k < sizeof kinds / sizeof *kinds;
}

const char *st_command_name(enum st_command_kind k)
{
    return kind_valid(k) ? kinds[k].name : "unknown";
}

static const char *word_of(const char *const *words, unsigned index)
{
    return index < WORDS_MAX ? words[index] : NULL;
}

static const void *value_of(const struct st_command *c, enum field f)
{
    return (const char *)c + fields[f].offset;
}

static bool is_needed(const struct st_command *c, enum field f)
{
    return (kinds[c->kind].must & BIT(f)) != 0;
}

static bool is_allowed(const struct st_command *c, enum field f)
{
    return f == F_TIME || is_needed(c, f) || (kinds[c->kind].may & BIT(f)) != 0;
}

/* Zero is a valid word and a valid hash. Other fields are left out if they are zero or empty. */
static bool is_written(const struct st_command *c, enum field f)
{
    const void *value = value_of(c, f);
    switch (fields[f].type) {
    case NUMBER:
    case HEX:
    case AMOUNT:
        return *(const uint64_t *)value != 0;
    case FLAG:
        return *(const bool *)value;
    case WORD:
        return is_needed(c, f) || *(const unsigned *)value != 0;
    case HASH:
        return is_needed(c, f) || c->parameters[0] != 0 || c->parameters[1] != 0;
    case DEADLINE:
        return c->deadline.clock != 0 || c->deadline.ns != 0 || c->deadline.term_ns != 0;
    default:
        return ((const struct st_str *)value)->n != 0;
    }
}

void st_command_words(const struct st_command *c, const char **class, const char **lease,
                      const char **outcome)
{
    *class = is_needed(c, F_CLASS) ? classes[c->class] : "";
    *lease = is_needed(c, F_LEASE) ? leases[c->lease] : "";
    *outcome = is_needed(c, F_OUTCOME) ? outcomes[c->outcome] : "";
}

enum st_lease_kind st_command_lease(const struct st_command *c)
{
    if (c->kind == ST_CMD_RESERVE || c->kind == ST_CMD_UNRESERVE)
        return ST_LEASE_PATH;
    if (st_command_is_kept(c))
        return ST_LEASE_CLAIM;
    return kind_valid(c->kind) && is_needed(c, F_LEASE) ? c->lease : ST_LEASE_NONE;
}

/* --- checking --------------------------------------------------------------------------------- */

static enum st_code key_check(const struct st_command *c)
{
    enum st_code code = st_name_check(c->key);
    if (code != ST_OK)
        return code;
    if (st_command_lease(c) == ST_LEASE_PATH)
        return st_glob_check(c->key);
    return st_command_lease(c) == ST_LEASE_AGENT ? st_agent_check(c->key) : ST_OK;
}

static enum st_code field_check(const struct st_command *c, enum field f)
{
    const void *value = value_of(c, f);
    uint64_t number_max = f == F_GENERATION ? ST_GENERATION_MAX : ST_U53_MAX;
    size_t result_max = st_command_is_kept(c) ? ST_CLAIM_TEXT_SIZE_MAX : ST_RESULT_SIZE_MAX;
    if (!is_written(c, f))
        return is_needed(c, f) ? ST_INVALID : ST_OK;
    if (!is_allowed(c, f))
        return ST_INVALID;
    switch (fields[f].type) {
    case NUMBER:
        return *(const uint64_t *)value <= number_max ? ST_OK : ST_LIMIT;
    case AMOUNT:
        return *(const uint64_t *)value <= ST_AMOUNT_MAX ? ST_OK : ST_LIMIT;
    case WORD:
        return word_of(fields[f].words, *(const unsigned *)value) != NULL ? ST_OK : ST_INVALID;
    case TEXT:
        if (f == F_EVIDENCE)
            return c->evidence.n <= ST_EVIDENCE_SIZE_MAX ? st_value_check(c->evidence) : ST_LIMIT;
        return f == F_KEY ? key_check(c) : st_name_check(*(const struct st_str *)value);
    case BYTES:
        return c->result.n <= result_max ? ST_OK : ST_LIMIT;
    case DEADLINE:
        return c->deadline.clock != 0 ? ST_OK : ST_INVALID;
    default:
        return ST_OK;
    }
}

enum st_code st_command_check(const struct st_command *c)
{
    enum st_code code = kind_valid(c->kind) ? ST_OK : ST_INVALID;
    for (enum field f = 0; f < F_COUNT && code == ST_OK; f++)
        code = field_check(c, f);
    return code == ST_OK && c->agent.n > 0 ? st_agent_check(c->agent) : code;
}

/* --- encoding --------------------------------------------------------------------------------- */

static void add_base64(struct st_buf *out, struct st_str s)
{
    st_buf_add_char(out, '"');
    st_buf_add_base64(out, s);
    st_buf_add_char(out, '"');
}

static void add_deadline(struct st_buf *out, struct st_deadline d)
{
    st_buf_add_char(out, '"');
    st_buf_add_hex64(out, d.clock);
    st_buf_add_char(out, '-');
    st_buf_add_hex64(out, d.ns);
    st_buf_add_char(out, '-');
    st_buf_add_hex64(out, d.term_ns);
    st_buf_add_char(out, '"');
}

static void add_field(struct st_buf *out, const struct st_command *c, enum field f)
{
    const void *value = value_of(c, f);
    st_buf_add_text(out, ",\"");
    st_buf_add_text(out, fields[f].key);
    st_buf_add_text(out, "\":");
    switch (fields[f].type) {
    case NUMBER:
        st_buf_add_u64(out, *(const uint64_t *)value);
        break;
    case HEX:
        st_buf_add_char(out, '"');
        st_buf_add_hex64(out, *(const uint64_t *)value);
        st_buf_add_char(out, '"');
        break;
    case AMOUNT:
        st_json_add_string(
            out, st_str_of(st_amount_text(*(const uint64_t *)value, (char[ST_AMOUNT_SIZE]){0})));
        break;
    case FLAG:
        st_buf_add_text(out, "true");
        break;
    case TEXT:
        st_json_add_string(out, *(const struct st_str *)value);
        break;
    case WORD:
        st_json_add_string(out, st_str_of(word_of(fields[f].words, *(const unsigned *)value)));
        break;
    case BYTES:
        add_base64(out, c->result);
        break;
    case DEADLINE:
        add_deadline(out, c->deadline);
        break;
    case HASH:
        st_buf_add_char(out, '"');
        st_buf_add_hex64(out, c->parameters[0]);
        st_buf_add_hex64(out, c->parameters[1]);
        st_buf_add_char(out, '"');
    }
}

enum st_code st_command_encode(const struct st_command *c, struct st_buf *out)
{
    enum st_code code = st_command_check(c);
    if (code != ST_OK)
        return code;
    st_buf_add_text(out, "{\"op\":\"");
    st_buf_add_text(out, kinds[c->kind].name);
    st_buf_add_char(out, '"');
    for (enum field f = 0; f < F_COUNT; f++)
        if (is_written(c, f))
            add_field(out, c, f);
    st_buf_add_char(out, '}');
    return out->failed ? ST_NO_MEMORY : ST_OK;
}

/* --- decoding --------------------------------------------------------------------------------- */

struct reader {
    const char *p, *end;
    struct st_buf *text; /* has room for the whole input: never moves */
};

static bool take(struct reader *r, const char *text)
{
    size_t n = strlen(text);
    if ((size_t)(r->end - r->p) < n || memcmp(r->p, text, n) != 0)
        return false;
    r->p += n;
    return true;
}

/* Refuses zero, which the encoder leaves out. */
static bool take_number(struct reader *r, uint64_t *value)
{
    uint64_t n = 0;
    if (r->p == r->end || *r->p == '0')
        return false;
    while (r->p < r->end && *r->p >= '0' && *r->p <= '9') {
        n = n * 10 + (uint64_t)(*r->p++ - '0');
        if (n > ST_U53_MAX)
            return false;
    }
    *value = n;
    return n > 0;
}

static bool take_hex64(struct reader *r, uint64_t *value)
{
    if (r->end - r->p < 16 || !st_parse_hex64(r->p, value))
        return false;
    r->p += 16;
    return true;
}

/* Takes the word with its quotes, or nothing. */
static bool take_quoted(struct reader *r, const char *word)
{
    const char *start = r->p;
    if (take(r, "\"") && take(r, word) && take(r, "\""))
        return true;
    r->p = start;
    return false;
}

static bool take_word(struct reader *r, const char *const *words, unsigned *index)
{
    for (*index = 0; *index < WORDS_MAX && words[*index] != NULL; ++*index)
        if (take_quoted(r, words[*index]))
            return true;
    return false;
}

/* The escapes of valid texts; others stand for control characters that no field may hold. */
static bool take_escape(struct reader *r)
{
    static const char letters[] = "\\\"ntr", meanings[] = "\\\"\n\t\r";
    const char *letter = r->p < r->end ? memchr(letters, *r->p++, sizeof letters - 1) : NULL;
    if (letter != NULL)
        st_buf_add_char(r->text, meanings[letter - letters]);
    return letter != NULL;
}

static bool take_string(struct reader *r, struct st_str *out)
{
    size_t before = r->text->n;
    if (!take(r, "\""))
        return false;
    for (;;) {
        size_t run = st_json_plain(r->p, (size_t)(r->end - r->p));
        st_buf_add(r->text, r->p, run);
        r->p += run;
        if (take(r, "\""))
            break;
        if (!take(r, "\\") || !take_escape(r))
            return false;
    }
    *out = (struct st_str){r->text->p + before, r->text->n - before};
    return true;
}

static bool take_base64(struct reader *r, struct st_str *out)
{
    struct st_str rest = {r->p, (size_t)(r->end - r->p)};
    size_t before = r->text->n;
    bool valid = st_take_text(&rest, "\"") && st_take_base64(&rest, r->text);
    r->p = rest.p;
    *out = (struct st_str){r->text->p + before, r->text->n - before};
    return valid && take(r, "\"");
}

static bool take_amount(struct reader *r, uint64_t *amount)
{
    char canonical[ST_AMOUNT_SIZE];
    struct st_str text;
    return take_string(r, &text) && st_amount_parse(text, amount) &&
           st_str_equal(text, st_str_of(st_amount_text(*amount, canonical)));
}

static bool take_deadline(struct reader *r, struct st_deadline *d)
{
    return take(r, "\"") && take_hex64(r, &d->clock) && take(r, "-") && take_hex64(r, &d->ns) &&
           take(r, "-") && take_hex64(r, &d->term_ns) && take(r, "\"");
}

static bool take_field(struct reader *r, struct st_command *c, enum field f)
{
    void *value = (char *)c + fields[f].offset;
    switch (fields[f].type) {
    case NUMBER:
        return take_number(r, value);
    case AMOUNT:
        return take_amount(r, value);
    case HEX:
        return take(r, "\"") && take_hex64(r, value) && take(r, "\"");
    case FLAG:
        *(bool *)value = true;
        return take(r, "true");
    case TEXT:
        return take_string(r, value);
    case WORD:
        return take_word(r, fields[f].words, value);
    case BYTES:
        return take_base64(r, value);
    case DEADLINE:
        return take_deadline(r, value);
    default:
        return take(r, "\"") && take_hex64(r, &c->parameters[0]) &&
               take_hex64(r, &c->parameters[1]) && take(r, "\"");
    }
}

enum st_code st_command_decode(struct st_str raw, struct st_buf *scratch, struct st_command *out)
{
    struct reader r = {raw.p, raw.p + raw.n, scratch};
    *out = (struct st_command){.kind = ST_CMD_PROPOSE};
    if (!take(&r, "{\"op\":"))
        return ST_NOT_FOUND;
    while (!take_quoted(&r, kinds[out->kind].name))
        if (!kind_valid(++out->kind))
            return ST_NOT_FOUND;
    st_buf_reset(scratch);
    if (!st_buf_reserve(scratch, raw.n))
        return ST_NO_MEMORY;
    for (enum field f = 0; f < F_COUNT; f++) {
        const char *start = r.p;
        bool there =
            is_allowed(out, f) && take(&r, ",") && take_quoted(&r, fields[f].key) && take(&r, ":");
        if (!there)
            r.p = start;
        if ((there && !take_field(&r, out, f)) || there != is_written(out, f))
            return ST_DAMAGED;
    }
    return take(&r, "}") && r.p == r.end && st_command_check(out) == ST_OK ? ST_OK : ST_DAMAGED;
}
