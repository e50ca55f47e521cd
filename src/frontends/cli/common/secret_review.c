/* secret_review.c - see secret_review.h. No message here repeats a secret. */
#include "frontends/cli/common/secret_review.h"

#include "api/internal/record_screen.h"
#include "base/os/terminal.h"

int cli_choose_screening(struct cli *c)
{
    if (cli_has(c->command, CLI_COLLECTS))
        st_screening_set_default(ST_SECRETS_MASKED);
    if (!cli_given(c, &opt_allow_secret))
        return 0;

    const char *why_not = cli_why_no_person(c);
    if (why_not != NULL)
        return cli_refuse(c, STRATA_DENIED,
                          "nothing was changed; ask an operator (a human, not an agent or script) "
                          "to run it at a terminal",
                          "--allow-secret needs an operator%s", why_not);
    st_screening_set_default(ST_SECRETS_ALLOWED);
    return 0;
}

/* Only the keys of these objects count. */
struct found_secrets {
    struct cli *c;
    json_t *places, *values;
};

static void add_secret(void *arg, const struct st_unsent_secret *secret)
{
    struct found_secrets *found = arg;
    const char *line =
        cli_format(found->c, "%s has what looks like %s", secret->place, secret->kind);
    if (json_object_get(found->places, line) == NULL)
        cli_warn(found->c, "%s", line);

    out_need_memory(json_object_set_new_nocheck(found->places, line, json_null()) == 0);
    out_need_memory(json_object_setn_new_nocheck(found->values, secret->value, secret->value_size,
                                                 json_null()) == 0);
}

static bool agrees_to_redact(struct cli *c)
{
    bool can_ask = !c->json && !cli_given(c, &opt_yes) && cli_why_no_person(c) == NULL &&
                   st_is_terminal(stdin) && cli_can_ask();
    return can_ask && cli_confirm_text("Redact these secrets for good before anything is sent, "
                                       "also in your tracked files?");
}

/* An earlier value may have covered a later one. */
static int redact_all(strata *s, json_t *values)
{
    for (void *at = json_object_iter(values); at != NULL; at = json_object_iter_next(values, at)) {
        strata_redaction how = {.size = sizeof how,
                                .value = json_object_iter_key(at),
                                .value_size = json_object_iter_key_len(at)};
        int code = strata_redact(s, &how, &(strata_redacted){0});
        if (code != STRATA_OK && code != STRATA_NOT_FOUND)
            return code;
    }
    return STRATA_OK;
}

static int review(struct cli *c, strata *s, bool with_ledger)
{
    json_auto_t *places = json_object(), *values = json_object();
    struct found_secrets found = {c, places, values};
    int code = st_unsent_secrets_each(s, with_ledger, add_secret, &found);
    if (code != STRATA_OK || json_object_size(values) == 0 || cli_given(c, &opt_dry_run))
        return code;

    if (!cli_given(c, &opt_allow_secret) && agrees_to_redact(c))
        code = redact_all(s, values);
    return code == STRATA_OK ? st_unsent_secrets_check(s, with_ledger) : code;
}

int cli_review_secrets(struct cli *c, const char *dir, bool with_ledger)
{
    strata_options options = cli_open_options(c);
    options.read_only = cli_given(c, &opt_dry_run);
    strata_error error = {0};
    strata *s = c->s;
    int code = s == NULL ? strata_open(dir, &options, &s, &error) : STRATA_OK;
    if (code != STRATA_OK)
        return code == STRATA_NO_WORKSPACE ? 0 : cli_fail_with(c, code, &error);

    code = review(c, s, with_ledger);
    int status = code == STRATA_OK ? 0 : cli_fail_with(c, code, strata_last_error(s));
    if (s != c->s)
        strata_close(s);
    return status;
}
