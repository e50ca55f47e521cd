/*
 * exchange_links.c - carries letters between two machines. A request is a word and a letter, and
 * its answer is a letter:
 *
 *   pull    the answer is a delivery, as soon as there is news
 *   poll    the same at once, so that a new connection shows that it works
 *   hold    the caller is busy with a third machine, and will pull later
 *   push    the request is a delivery
 *
 * Each machine pulls from all others. It pushes only to one that does not pull, so one direction of
 * connecting is enough. Both wait for the answer before they go on: a slow reader slows the sender.
 *
 * The functions here run in the monitor, and leave it for the disk and the network.
 */
#include "frontends/serve/exchange/links_internal.h"

#include "base/os/file_io.h"
#include "base/util/text_scan.h"

#define ROUTE "/exchange"
/* News of a third machine waits so long, which lets one letter carry several pieces. */
#define SECOND_HAND_MS 50
/* If a delivery had no effect, the same one waits so long. */
#define REPEAT_MS 1000
/* The time for a machine to pull again, and the slowest line that it may need for an answer. */
#define PULL_AGAIN_MS     1000
#define SLOW_BYTES_PER_MS 64
/* The pause after a failure doubles from the first to the second. */
#define RETRY_MS_MIN 125
#define RETRY_MS_MAX 4000
#define HOLD_MS      250
/* A wait does not count a suspend, so it looks at the clock this often. */
#define LOOK_MS 1000

/* False if the time has already come. */
static bool wait_until(struct exchange *x, uint64_t until_ms)
{
    uint64_t now_ms = link_now_ms();
    if (now_ms < until_ms)
        st_monitor_wait(&x->monitor, until_ms - now_ms < LOOK_MS ? until_ms - now_ms : LOOK_MS);
    return now_ms < until_ms;
}

static void move(struct st_monitor *from, struct st_monitor *to)
{
    st_monitor_leave(from);
    st_monitor_enter(to);
}

/* --- letters ---------------------------------------------------------------------------------- */

static bool fail(struct exchange_link *link, const struct st_fault *fault)
{
    link->failed = *fault;
    link->failed_ms = link_now_ms();
    return false;
}

/* Replaces *out with the word and a letter. */
static bool compose(struct exchange_link *link, const char *word, enum st_urgency *urgency,
                    struct st_buf *out)
{
    struct exchange *x = link->x;
    struct st_fault fault;
    st_buf_reset(out);
    st_buf_add_text(out, word);
    move(&x->monitor, &x->desk);
    enum st_code code = st_letter_write(x->office, link->contact, urgency, out, &fault);
    move(&x->desk, &x->monitor);
    return code == ST_OK || fail(link, &fault);
}

static bool receive(struct exchange_link *link, struct st_str letter)
{
    struct exchange *x = link->x;
    struct st_fault fault;
    move(&x->monitor, &x->desk);
    enum st_code code = st_letter_read(x->office, link->contact, letter, &fault);
    struct st_contact_state state = st_contact_state(link->contact);
    move(&x->desk, &x->monitor);
    link->state = state;
    link->heard_ms = link_now_ms();
    link->changes++;
    st_monitor_wake_all(&x->monitor);
    return code == ST_OK || fail(link, &fault);
}

/* Composes a delivery when it is due. If a later wait takes over, the letter is no delivery. */
static bool await_delivery(struct exchange_link *link, const char *word, uint64_t wait_ms,
                           struct st_buf *out)
{
    static const uint64_t delays_ms[] = {[ST_LETTER_EMPTY] = LINK_WAIT_MS,
                                         [ST_LETTER_SECOND_HAND] = SECOND_HAND_MS,
                                         [ST_LETTER_URGENT] = 0};
    uint64_t turn = ++link->turn, due_ms = link_now_ms() + wait_ms;
    while (turn == link->turn) {
        enum st_urgency urgency;
        uint64_t changes = link->changes;
        if (!compose(link, word, &urgency, out))
            return false;
        uint64_t checksum = st_checksum(out->p, out->n), delay_ms = delays_ms[urgency];
        if (checksum == link->delivered && delay_ms < REPEAT_MS)
            delay_ms = REPEAT_MS;
        if (link_now_ms() + delay_ms < due_ms)
            due_ms = link_now_ms() + delay_ms;
        while (changes == link->changes && turn == link->turn && wait_until(link->x, due_ms))
            ;
        if (link_now_ms() >= due_ms) {
            link->delivered = checksum;
            return true;
        }
    }
    return compose(link, word, NULL, out);
}

/* --- answering -------------------------------------------------------------------------------- */

static bool answer_pull(struct exchange_link *link, struct st_str word, struct st_buf *out)
{
    uint64_t wait_ms = st_str_equal(word, ST_STR("pull")) ? LINK_WAIT_MS : 0;
    link->pulls++;
    bool good = st_str_equal(word, ST_STR("hold")) ? compose(link, "", NULL, out)
                                                   : await_delivery(link, "", wait_ms, out);
    link->pulls--;
    link->pusher.after_ms = link_now_ms() + PULL_AGAIN_MS + out->n / SLOW_BYTES_PER_MS;
    return good;
}

static unsigned answer_link(struct exchange_link *link, struct st_str letter, struct st_buf *out)
{
    struct st_str word = st_take_until(&letter, '\n');
    if (st_str_equal(word, ST_STR("poll")) && link->unreached.code != ST_OK)
        link->puller.after_ms = 0; /* that machine is back */
    bool good = receive(link, letter) &&
                (st_str_equal(word, ST_STR("push")) ? compose(link, "", NULL, out)
                                                    : answer_pull(link, word, out));
    if (good && link->listed)
        return PEER_OK;
    st_buf_reset(out);
    if (!link->listed)
        return PEER_FORBIDDEN;
    st_buf_add_text(out, link->failed.message);
    return PEER_UNAVAILABLE;
}

static unsigned answer(void *arg, const struct peer_request *request, struct st_buf *out)
{
    struct exchange *x = arg;
    st_monitor_enter(&x->monitor);
    struct exchange_link *link = link_find(x, request->caller);
    unsigned status = link != NULL ? answer_link(link, request->body, out) : PEER_FORBIDDEN;
    st_monitor_leave(&x->monitor);
    if (status == PEER_FORBIDDEN)
        st_buf_printf(out, "%s is not on its list of machines", request->caller);
    return status;
}

struct peer_route exchange_route(struct exchange *x)
{
    return (struct peer_route){.path = ROUTE, .answer = answer, .arg = x};
}

/* --- calling ---------------------------------------------------------------------------------- */

static bool call(struct link_caller *c, const struct st_buf *request)
{
    struct exchange_link *link = c->link;
    ST_AUTO(st_buf_release) struct st_buf reply = st_buf_new();
    struct st_fault fault;
    char address[PEER_ADDRESS_SIZE];
    if (link->address[0] == '\0')
        return false;
    memcpy(address, link->address, sizeof address);
    st_monitor_leave(&link->x->monitor);
    unsigned status =
        peer_post(c->client, address, ROUTE, st_buf_str(request), LINK_SILENCE_MS, &reply, &fault);
    st_monitor_enter(&link->x->monitor);
    link->unreached.code = ST_OK;
    if (status == PEER_OK)
        return receive(link, st_buf_str(&reply));
    if (status != 0)
        st_fail(&fault, ST_UNAVAILABLE, "%s answers: %s", link->name, reply.p);
    if (status == PEER_UNAVAILABLE)
        return fail(link, &fault);
    link->unreached = fault;
    if (c->retry_ms == 0)
        link->lost_ms = link_now_ms();
    return false;
}

static void await_turn(struct link_caller *c)
{
    struct exchange_link *link = c->link;
    do
        while (link->address[0] == '\0' || (c == &link->pusher && link->pulls > 0))
            st_monitor_wait(&link->x->monitor, LOOK_MS);
    while (wait_until(link->x, c->after_ms));
}

static void end_turn(struct link_caller *c, bool worked)
{
    uint64_t doubled_ms = c->retry_ms == 0 ? RETRY_MS_MIN : 2 * c->retry_ms;
    c->retry_ms = worked ? 0 : doubled_ms < RETRY_MS_MAX ? doubled_ms : RETRY_MS_MAX;
    if (!worked)
        c->after_ms = link_now_ms() + c->retry_ms;
}

/* If a machine lacks much, all others would send the same. So only one at a time is asked. */
static bool must_hold(const struct exchange_link *link)
{
    const struct exchange_link *first = link->x->links;
    while (first != NULL && !(first->state.delivering && first->puller.retry_ms == 0 &&
                              link_now_ms() < first->heard_ms + RETRY_MS_MAX))
        first = first->next;
    return first != NULL && first != link;
}

void *link_pull(void *arg)
{
    struct link_caller *c = arg;
    struct st_buf request = st_buf_new();
    st_monitor_enter(&c->link->x->monitor);
    for (bool worked = false;;) {
        await_turn(c);
        bool holds = must_hold(c->link);
        const char *word = holds ? "hold\n" : worked ? "pull\n" : "poll\n";
        c->after_ms = holds ? link_now_ms() + HOLD_MS : 0;
        worked = compose(c->link, word, NULL, &request) && call(c, &request);
        end_turn(c, worked);
    }
    return NULL;
}

void *link_push(void *arg)
{
    struct link_caller *c = arg;
    struct st_buf request = st_buf_new();
    st_monitor_enter(&c->link->x->monitor);
    for (bool worked = false;;) {
        await_turn(c);
        worked = (worked ? await_delivery(c->link, "push\n", LINK_WAIT_MS, &request)
                         : compose(c->link, "push\n", NULL, &request)) &&
                 call(c, &request);
        end_turn(c, worked);
    }
    return NULL;
}
