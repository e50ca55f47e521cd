/*
 * member_data.c - keeps a copied or restored member from voting. It has forgotten entries that it
 * acknowledged, so with its vote a majority could lose them.
 *
 * A seat is one membership: a machine that is added again gets a new one. The file data/seat has
 *
 *     SEAT MARK INODE BIRTH
 *
 * The last two are the file's own, and show a copy. The mark shows a rollback of the whole disk: it
 * counts up while etcd runs, is flushed before others hear of it, and all machines remember the
 * highest. If the data is lost in one of these ways, the leader gives the machine a new seat.
 */
#include "frontends/serve/cluster/cluster_service.h"

#include <inttypes.h>

#define FOUNDER_SEAT 1
#define FIELD        "%016" PRIx64
#define FIELD_SIZE   17

enum { SEAT, MARK, INODE, BIRTH, FIELDS };

/* 0: a guest. */
static uint64_t seat_of(const json_t *entry)
{
    return cluster_flag(entry, "founder") ? FOUNDER_SEAT : cluster_number(entry, "member");
}

bool member_has_lost_seat(const json_t *entry, const json_t *report)
{
    return roster_has_member(entry) && cluster_number(report, "lost_seat") == seat_of(entry);
}

static struct st_file_info identity_of(const char *path)
{
    const struct st_env *env = st_env_posix();
    struct st_file_info info = {0};
    (void)env->look(env->ctx, path, &info);
    return info;
}

/* Leaves seat 0 if the file is missing or a copy. */
static void read_seat(struct cluster_service *v)
{
    struct st_pathname path = machine_file(&v->machine, "data/seat");
    struct st_file_info info = identity_of(path.text);
    char text[FIELDS * FIELD_SIZE + 1] = "";
    uint64_t fields[FIELDS] = {0};
    bool valid = st_file_head(path.text, text, sizeof text) > 0;
    for (size_t i = 0; i < FIELDS; i++)
        valid = valid && st_parse_hex64(text + i * FIELD_SIZE, &fields[i]);
    valid = valid && fields[INODE] == info.inode && fields[BIRTH] == info.birth_ns;
    v->member.seat = valid ? fields[SEAT] : 0;
    v->member.mark = valid ? fields[MARK] : 0;
}

bool member_data_mark(struct cluster_service *v)
{
    struct local_member *m = &v->member;
    struct st_pathname path = machine_file(&v->machine, "data/seat");
    (void)st_directory_make(machine_file(&v->machine, "data").text, 0700);
    st_file_create(path.text);
    struct st_file_info info = identity_of(path.text);
    if (!st_file_print(path.text, ST_FILE_IN_PLACE | ST_FILE_FLUSH,
                       FIELD " " FIELD " " FIELD " " FIELD "\n", m->seat, m->mark + 1, info.inode,
                       info.birth_ns))
        return false;
    m->mark++;
    m->marked_ms = cluster_now_ms();
    return true;
}

void member_data_remove(struct cluster_service *v)
{
    member_stop(&v->member);
    st_tree_remove(machine_file(&v->machine, "data").text);
    v->member.seat = v->member.mark = v->member.lost_seat = 0;
}

/* Without a majority, etcd could do nothing. So waiting for their marks costs nothing. */
static bool has_heard_enough(const struct cluster_service *v, const struct cluster_view *view)
{
    const char *name;
    json_t *entry;
    size_t voters = 0, heard = 0;
    bool all = true;
    roster_foreach (view->roster, name, entry) {
        bool known =
            strcmp(name, v->machine.name) == 0 || json_object_get(view->reports, name) != NULL;
        voters += cluster_flag(entry, "voter");
        heard += cluster_flag(entry, "voter") && known;
        all = all && (known || !roster_has_joined(entry));
    }
    return heard > voters / 2 && (all || heard > 1 || view->informed);
}

/* After `strata restored`, the data has no seat. False: that is not on disk yet. */
static bool accept_restore(const struct cluster_service *v)
{
    struct st_pathname seat = machine_file(&v->machine, "data/seat");
    return !st_exists(ST_CLUSTER_RESTORED_FILE) ||
           ((!st_exists(seat.text) ||
             st_file_write(seat.text, ST_FILE_OVERWRITE | ST_FILE_FLUSH, ST_STR(""))) &&
            st_file_remove(ST_CLUSTER_RESTORED_FILE));
}

bool member_data_is_fit(struct cluster_service *v, const struct cluster_view *view)
{
    struct local_member *m = &v->member;
    uint64_t seat = seat_of(view->entry);
    char key[24];
    (void)snprintf(key, sizeof key, "%" PRIu64, seat);
    uint64_t known_mark = cluster_number(view->marks, key);
    bool has_voted =
        cluster_flag(view->entry, "voter") && cluster_number(view->roster, "version") > 0;
    if (!accept_restore(v))
        return false;
    read_seat(v);
    if (m->seat != seat && !has_voted) {
        member_data_remove(v);
        m->seat = seat;
    }
    bool lost = m->seat != seat || m->mark < known_mark ||
                (has_voted && !st_is_directory(machine_file(&v->machine, "data/member/wal").text));
    m->lost_seat = lost ? seat : 0;
    return !lost && (m->running || has_heard_enough(v, view));
}
