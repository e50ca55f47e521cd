/* once_advice.c - see once_advice.h. Agents obey these texts: none may suggest a second run. */
#include "actions/output/once_advice.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/evidence.h"
#include "base/os/utf8_snprintf.h"
#include "base/util/alloc.h"

#define RESULT_LOST "its result was too long to save; `strata op show` has the beginning"

const char *const once_classes[] = {"naked", "keyed", "queryable", "idempotent", NULL};

struct once_again once_again(const char *key)
{
    ST_AUTO(st_buf_release) struct st_buf word = {.alloc = st_alloc_libc()};
    struct once_again again;
    out_add_shell_word(&word, key);
    (void)snprintf(again.text, sizeof again.text,
                   key[0] == '-'
                       ? "an operator can allow a retry: strata op again --reason TEXT -- %.*s"
                       : "an operator can allow a retry: strata op again %.*s --reason TEXT",
                   (int)word.n, st_buf_text(&word));
    return again;
}

struct once_advice once_advice(const char *key, const strata_op_answer *answer)
{
    const strata_operation *o = &answer->operation;
    struct once_advice a;
    struct st_once_result ran;
    char stamp[OUT_STAMP_SIZE];
    switch (answer->answer) {
    case STRATA_OP_REPLAY:
        out_stamp(o->ended_ms, stamp);
        if (out_once_result(o, &ran) && ran.exit != 0) {
            st_format_whole(a.state, sizeof a.state, "%s failed %s with exit code %d (%s); %s", key,
                            stamp, ran.exit, out_holder(o->holder), once_again(key).text);
            a.next = out_result_is_cut(o) ? "do not run it yourself; " RESULT_LOST
                                          : "do not run it yourself; this is its result";
            break;
        }
        st_format_whole(a.state, sizeof a.state, "%s was done %s (%s)", key, stamp,
                        out_holder(o->holder));
        a.next = out_result_is_cut(o) ? "do not run it again; " RESULT_LOST
                                      : "do not run it again; this is its result";
        break;
    case STRATA_OP_DOUBT:
        out_stamp(o->started_ms, stamp);
        if (o->started_ms != 0)
            st_format_whole(a.state, sizeof a.state,
                            "%s: outcome unknown since %s: its process died or could not tell", key,
                            stamp);
        else /* after a forced move or a restore */
            (void)snprintf(a.state, sizeof a.state,
                           "%s: outcome unknown: it may have run on a replica whose ledger this "
                           "one does not have",
                           key);
        a.next = ONCE_ADVICE_IN_DOUBT;
        break;
    case STRATA_OP_MISMATCH:
        st_format_whole(a.state, sizeof a.state,
                        "the key %s belongs to an operation with different arguments, which is %s",
                        key, strata_op_state_name(o->state));
        a.next = "if you mean the same action, do not run it yourself: ask again with the original "
                 "arguments. Use another key only for a different action";
        break;
    case STRATA_OP_APPROVAL:
        st_format_whole(a.state, sizeof a.state, "%s waits for an operator's approval", key);
        a.next = "go on with other work and ask again later with the same key";
        break;
    case STRATA_OP_PRUNED:
        st_format_whole(a.state, sizeof a.state,
                        "%s was used before, and its result has been pruned", key);
        a.next = "this key can never run again; do not use another key for the same action, unless "
                 "an operator tells you to";
        break;
    case STRATA_OP_ENDED:
        st_format_whole(a.state, sizeof a.state, "%s has %s%s%.600s; nothing happened; %s", key,
                        strata_op_state_name(o->state), o->evidence[0] != '\0' ? ": " : "",
                        o->evidence, once_again(key).text);
        a.next = "do not use another key for the same action";
        break;
    default:
        st_format_whole(a.state, sizeof a.state, "%s is being run by %s", key,
                        out_holder(o->holder));
        a.next = "ask again later; do not use another key";
    }
    return a;
}
