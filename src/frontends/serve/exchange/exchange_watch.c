/* exchange_watch.c - the threads that wait for news on this machine: in the state, and in the files. */
#include "frontends/serve/exchange/links_internal.h"

#include "api/internal/front_files.h"
#include "api/internal/sync_service.h"
#include "base/os/file_io.h"
#include "strata.h"

#include <stdio.h>

/* Each delivery costs its reader two flushes and a record. So the writes of this time share one. */
#define GATHER_MS 10
/* Heartbeats and new epochs cause no event in the work tree. */
#define TREE_LOOK_MS 500
/* If the two clocks drift apart by this much between two looks, the machine has slept. */
#define SLEPT_MS 2000

/* A condition that lasts would otherwise fill the service's log. */
static void say(char last[ST_FAULT_TEXT_SIZE], const char *text)
{
    if (strcmp(last, text) != 0)
        (void)fprintf(stderr, "strata: %s\n", text);
    (void)snprintf(last, ST_FAULT_TEXT_SIZE, "%s", text);
}

static bool await_events(struct st_file_watch *watch)
{
    bool lost, moved;
    st_sleep_ms(watch->open ? GATHER_MS : ST_OFFICE_LOOK_MS);
    if (!watch->open || st_file_watch_wait(watch, ST_OFFICE_LOOK_MS) <= 0)
        return false;
    st_file_watch_drain(watch, &lost, &moved);
    return true;
}

static void announce(struct exchange *x)
{
    st_monitor_enter(&x->monitor);
    for (struct exchange_link *link = x->links; link != NULL; link = link->next)
        link->changes++;
    st_monitor_wake_all(&x->monitor);
    st_monitor_leave(&x->monitor);
}

static int64_t asleep_ms(void)
{
    return (int64_t)(link_now_ms() - st_clock_ms(ST_CLOCK_AWAKE));
}

void *exchange_watch_state(void *arg)
{
    struct exchange *x = arg;
    struct st_file_watch watch = {0};
    char said[ST_FAULT_TEXT_SIZE] = "";
    for (bool events = false;;) {
        int64_t before_ms = asleep_ms();
        st_monitor_enter(&x->desk);
        bool news = st_office_look(x->office, &watch, events);
        for (const char *notice; (notice = st_office_notice(x->office)) != NULL;)
            say(said, notice);
        st_monitor_leave(&x->desk);
        if (news)
            announce(x);
        events = await_events(&watch);
        if (asleep_ms() - before_ms > SLEPT_MS)
            exchange_reconnect(x);
    }
    return NULL;
}

/* Does what `strata watch` does. A full disk opens the state read-only, so that counts as an error. */
static void keep_files(strata *s, char said[ST_FAULT_TEXT_SIZE])
{
    int service = st_files_announce_service(s);
    int code = strata_check(s);
    while (code == STRATA_OK) {
        bool all;
        code = strata_files_wait(s, TREE_LOOK_MS, &all);
        if (code != STRATA_OK && code != STRATA_TIMEOUT)
            st_sleep_ms(ST_OFFICE_LOOK_MS); /* the system may have no watch left */
        code = strata_files_update(s, all ? STRATA_FILES_ALL : 0, NULL);
        if (code == STRATA_OK)
            st_dead_holders_settle(s);
        for (const char *notice; (notice = strata_next_notice(s)) != NULL;)
            say(said, notice);
    }
    st_fd_close(&service);
    say(said, strata_last_error(s)->message);
}

void *exchange_watch_tree(void *arg)
{
    const struct exchange *x = arg;
    strata_options options = {
        .size = sizeof options, .state_dir = x->state_dir, .program = "strata serve"};
    char said[ST_FAULT_TEXT_SIZE] = "";
    for (;;) {
        strata *s = NULL;
        strata_error error;
        if (strata_open(x->tree, &options, &s, &error) == STRATA_OK)
            keep_files(s, said);
        else
            say(said, error.message);
        strata_close(s);
        st_sleep_ms(TREE_LOOK_MS);
    }
    return NULL;
}
