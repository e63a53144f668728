/* store_contract.h - for the tests of what every store must do, test/library/store/contract_*.c,
 * which run on any of them. */
#ifndef TEST_SUPPORT_STORE_CONTRACT_H
#define TEST_SUPPORT_STORE_CONTRACT_H

#include "store/store.h"
#include "support/testing.h"

/* The store under test. The state of every case points to one. */
struct contract {
    const char *name;
    /* Opens a store for ids of these key types; the suite destroys it. May skip(). */
    struct backend *(*open)(struct contract *contract, ddblock_key_type partition,
                            ddblock_key_type sort);
    void *context;              /* the test file's own */
    bool refuses_blindly;       /* a refusal may come without the record */
    bool no_empty_sort;         /* an empty sort key is an error */
    bool pages_numbers_as_text; /* a page that ends at 1E-130 loses the rest of the list */
    bool forgets;               /* it removes unused locks by itself */
    struct backend *stores[3][4];
};

/* A reply, kept. */
struct answer {
    struct outcome outcome;
    char message[256];
    struct item_data data;
    struct job_log job;
};

/* Runs all tests of the program on the store. Returns what main returns. */
int contract_run(struct contract *contract);

/* The store for ids of these types, opened at its first use. */
struct backend *contract_store(struct contract *contract, ddblock_key_type partition,
                               ddblock_key_type sort);

/* An id that no other call gave, of type string; to be destroyed. */
struct lock_id *contract_id(void);

struct lock_id *contract_id_from(ddblock_key partition, ddblock_key sort);

/* A request with a fresh guid, a lease of 10 s, the wall clock, and a minute's time. */
struct request contract_request(enum request_kind kind);

/* The same of one that names a guid as its own. */
struct request contract_request_mine(enum request_kind kind, const struct guid *mine);

/* The same of one that names what was observed. */
struct request contract_request_observed(enum request_kind kind, const struct record *observed);

/* Submits, waits for the reply and returns it. A refusal without its record is followed by a
 * look, where the contract allows it. */
struct answer contract_submit(struct contract *contract, struct backend *store,
                              struct submission submission);

/* The same for a request without data or a job. */
struct answer contract_ask(struct contract *contract, struct backend *store,
                           const struct lock_id *id, const struct request *request);

/* The same of a write on the store for plain ids that has data; size 0 removes them. */
struct answer contract_ask_with_data(struct contract *contract, const struct lock_id *id,
                                     const struct request *request, const void *data, size_t size);

/* The same on the store for plain ids, owner "tester"; fails unless the outcome is of this kind. */
struct outcome contract_expect(struct contract *contract, const struct lock_id *id,
                               const struct request *request, enum outcome_kind expected);

/* The current record. */
struct record contract_look(struct contract *contract, const struct lock_id *id);

/* The guid of a fresh acquisition that went well. */
struct guid contract_hold(struct contract *contract, const struct lock_id *id,
                          enum request_kind kind);

void expect_same_record(const struct record *a, const struct record *b);

/* The request is refused, with this kind of record, and changes nothing. */
void contract_expect_refused(struct contract *contract, const struct lock_id *id,
                             const struct request *request, enum record_kind stands);

/* Fills the page, which begins where it ended. */
void contract_fill(struct backend *store, struct page *page);

#endif
