/*
 * cluster_service.h - what the files of the cluster's service share.
 *
 * The main thread works in rounds. Each round takes a view of the cluster, and makes at most one
 * step towards what the roster asks for. The process may be killed at any moment; to use another
 * config or address, it ends, and its keeper starts it again.
 *
 * Its working directory is <state>/cluster. JSON that threads share is replaced, never edited.
 */
#ifndef SERVE_CLUSTER_SERVICE_H
#define SERVE_CLUSTER_SERVICE_H

#include "actions/machine/etcd_program.h"
#include "actions/machine/roster.h"
#include "base/os/process.h"
#include "base/os/threads.h"
#include "frontends/serve/exchange/exchange.h"

/* Machines exchange their reports this often. After several are missing, a machine is unreachable. */
#define REPORT_MS  1000
#define SILENCE_MS 4000

/* The etcd of this machine. Times are cluster_now_ms(). */
struct local_member {
    struct etcd_program program;
    bool installed; /* and it may start on this data */
    bool running;
    char data_version[ETCD_VERSION_SIZE]; /* the etcd that last worked on the data; "": unknown */
    bool detoured;                        /* it dials through member_detour.c */
    struct st_process process;
    struct st_file_stamp started_from;
    uint64_t seat, mark;      /* of its data; see member_data.c */
    uint64_t lost_seat;       /* its data for this seat is missing or old; 0: none */
    uint64_t keys;            /* the checksum of those that it trusts; see known_keys.h */
    uint64_t keys_current_ms; /* when they were last those of the roster */
    uint64_t started_ms, marked_ms, healthy_since_ms, leads_since_ms;
    uint64_t current_ms;           /* when it was last the installed version */
    uint64_t sound_ms;             /* when it was last healthy, or had a reason not to be */
    uint64_t in_touch_ms;          /* when this process of etcd was last healthy; 0: never */
    unsigned failures, lost_leads; /* in a row */
    struct st_fault failure;
};

struct cluster_service {
    /* Constant once threads run. */
    const char *tree;
    struct machine machine;
    struct cluster_text address;
    struct cluster_text run; /* differs for each process */
    const char *listens_at;  /* NULL: everywhere */
    struct peer_keys keys;
    json_t *identity;         /* see certificates.h */
    json_t *shared_authority; /* {"ca.crt", "ca.key"}; NULL: the cluster is pinned */
    struct exchange *exchange;
    uint64_t began_ms;

    /* Of the main thread. */
    strata *s;
    struct local_member member;

    /* Under the monitor. */
    struct st_monitor monitor;
    json_t *roster, *marks, *report;
    json_t *heard, *dialled; /* by name: its last report; when it last answered our call */
    bool removed;            /* says a machine that no longer shows us the roster */
    struct st_fault following,
        upkeep; /* of the last read of the ledger, and the last announcement */
};

/* What one round knows. */
struct cluster_view {
    json_t *roster, *marks;
    json_t *reports;     /* of the reachable machines, with this one, by name */
    json_t *etcd;        /* the status of the member that answered; NULL: none did */
    struct st_fault why; /* none did */
    const json_t *entry; /* of this machine */
    const char *leader;  /* NULL: none, or not one of our machines */
    struct st_cluster_ledger ledger;
    struct st_fault following, upkeep;
    bool available, leads, removed;
    bool listed;         /* the entry has our current address and key */
    bool healthy;        /* our own member answered, and knows a leader */
    bool others_healthy; /* that of some other machine did */
    bool informed;       /* the service has run long enough to hear from all */
};

static inline uint64_t cluster_now_ms(void)
{
    return st_clock_ms(ST_CLOCK_BOOT);
}

/* --- cluster_loop.c --------------------------------------------------------------------------- */

void cluster_run(const char *tree, const char *state_dir); /* ends the process */
strata *cluster_open_workspace(const struct cluster_service *v, struct st_fault *fault);

/* --- invitations.c ------------------------------------------------------------------------------ */

struct peer_route admission_route(struct cluster_service *v);
int admission_ask(void); /* see CLUSTER_JOIN */

/* --- machine_reports.c ------------------------------------------------------------------------ */

struct peer_route reports_route(struct cluster_service *v);
/* Takes the roster, which may be NULL, and keeps it if it is newer. */
void reports_learn_roster(struct cluster_service *v, json_t *roster);
/* Fills in what the monitor guards. */
void reports_look(struct cluster_service *v, struct cluster_view *view);
/* Takes the report. Passes it and the member's mark on to all machines. */
void reports_publish(struct cluster_service *v, json_t *report);
/* Whether another process answers as this machine, at the entry's address. */
bool reports_find_twin(const struct cluster_service *v, const json_t *entry);
/* Exchanges reports with the named machine, if it answers at this endpoint. */
void reports_call(struct cluster_service *v, struct peer_client *client, const char *name,
                  const char *endpoint);
bool reports_hears(struct cluster_service *v, const char *name);
/* What has a machine's current address and port: its recent report, or else its entry. Lent. */
const json_t *reports_place(const json_t *entry, const json_t *report);
/* Takes the value, and returns the status. */
unsigned reports_reply(struct st_buf *out, unsigned status, json_t *value);
/* NULL: see the fault. */
json_t *reports_post(struct peer_client *client, const char *address, const char *path,
                     const json_t *body, uint64_t silence_ms, struct st_fault *fault);

/* --- machine_search.c, member_detour.c -------------------------------------------------------- */

bool search_start(struct cluster_service *v);
/* The name by which the others may find this machine; "": none. */
struct cluster_text search_own_host(const struct cluster_service *v);

/* Whether another member is no longer where etcd dials it. */
bool detour_is_needed(const struct cluster_view *view);
/* Returns the tunnel's port on loopback; 0: it cannot be opened. */
uint16_t detour_open(const struct cluster_view *view);
void detour_aim(const struct cluster_view *view);

/* --- forwarder.c ------------------------------------------------------------------------------ */

enum st_code forwarder_start(const struct cluster_service *v, struct st_fault *fault);
void forwarder_aim(const struct cluster_service *v, const struct cluster_view *view);
/* Why no connection could be made at the last attempt; "": one was. */
struct cluster_text forwarder_trouble(void);

/* --- member_data.c, member_process.c, leader_duties.c ----------------------------------------- */

bool member_has_lost_seat(const json_t *entry, const json_t *report);
/* Whether the data may take part in the cluster. Creates or removes it, and sets lost_seat. */
bool member_data_is_fit(struct cluster_service *v, const struct cluster_view *view);
[[nodiscard]] bool member_data_mark(struct cluster_service *v);
void member_data_remove(struct cluster_service *v);

void member_step(struct cluster_service *v, const struct cluster_view *view);
void member_stop(struct local_member *m);
bool member_is_able(const struct cluster_service *v); /* to become one */
bool member_keeps_failing(const struct local_member *m);
bool member_is_outdated(const struct local_member *m);
bool member_is_steady(const struct local_member *m);    /* enough to be given the lead */
uint64_t member_quota(const struct cluster_service *v); /* bytes; 0: unknown */

/* Returns whether more is to be done soon. */
bool leader_step(struct cluster_service *v, const struct cluster_view *view);

/* --- ledger_threads.c, cluster_status.c, cluster_advice.c ------------------------------------- */

bool ledger_threads_start(struct cluster_service *v);
/* For an existing etcd with users: gets a new token when one is due. */
enum st_code ledger_log_in(struct cluster_service *v, bool refused, struct st_fault *fault);

json_t *cluster_make_report(const struct cluster_service *v, const struct cluster_view *view);
void cluster_write_status(const struct cluster_service *v, const struct cluster_view *view);
void cluster_write_failure(const struct cluster_service *v, const struct st_fault *fault);
json_t *cluster_advice(const struct cluster_service *v, const struct cluster_view *view);

#endif
