//! The page of all constant limits, collected from the components that define them.

use std::time::Duration;

use raft_store_core::limits as store;

/// One row of a table: the limit, its value and the reason for it.
type LimitRow = (&'static str, String, &'static str);

/// Returns the sections of the page: a heading and its rows.
fn list_sections() -> Vec<(&'static str, Vec<LimitRow>)> {
    vec![
        ("Nodes", node_limits()),
        ("Peer connections", peer_limits()),
        ("Transactions", transaction_limits()),
        ("Users, groups and realms", user_limits()),
        ("Sign-in and sessions", sign_in_limits()),
        ("Grants and client registration", grant_limits()),
        ("Client assertions and keys", client_key_limits()),
        ("Emails and webhooks", message_limits()),
        ("Consistency checks and the audit log", monitoring_limits()),
        ("HTTP", table_rows(woad_http::limits::REFERENCE_TABLE)),
        ("SCIM", [table_rows(woad_scim_resources::limits::TABLE), table_rows(woad_scim::limits::TABLE)].concat()),
        ("INDIGO IAM API", table_rows(woad_indigo::limits::TABLE)),
    ]
}

/// Converts the table of a crate that formats its own values.
fn table_rows(table: &[(&'static str, &'static str, &'static str)]) -> Vec<LimitRow> {
    table.iter().map(|&(name, value, reason)| (name, value.to_owned(), reason)).collect()
}

fn node_limits() -> Vec<LimitRow> {
    use crate::health::{MAX_APPLY_LAG, MAX_CLOCK_OFFSET_MS, MAX_QUORUM_AGE};
    use crate::phase::DRAIN_TIMEOUT;
    use crate::resources::{HARD_PERCENT, MIN_OPEN_FILES, SOFT_PERCENT};
    use crate::runtime::OPERATIONS_CONNECTIONS;
    vec![
        (
            "Readiness: time since a quorum last responded",
            format_duration(MAX_QUORUM_AGE),
            "a partitioned node leaves the load balancer within 2 s",
        ),
        (
            "Readiness: committed entries not yet applied",
            MAX_APPLY_LAG.to_string(),
            "a node applies this many in well under a second",
        ),
        (
            "Readiness: clock offset from the voters' median",
            format_millis(MAX_CLOCK_OFFSET_MS),
            "a larger offset would make token timestamps wrong",
        ),
        (
            "Time for requests in progress at shutdown",
            format_duration(DRAIN_TIMEOUT),
            "the whole shutdown takes less than 3 s",
        ),
        (
            "Duration of a disk flush after which the process exits",
            format_duration(raft_store::DISK_HANG_TIMEOUT),
            "the disk is assumed to hang; leadership has moved to another node by then",
        ),
        (
            "Connections per operations listener",
            OPERATIONS_CONNECTIONS.to_string(),
            "only monitoring systems and operators connect",
        ),
        ("Open files required to start", MIN_OPEN_FILES.to_string(), "Raft and the database need a reserved share"),
        (
            "Memory use above which fewer requests are admitted",
            format!("{SOFT_PERCENT} %"),
            "the node responds with 503 before it runs out of memory",
        ),
        (
            "Memory use above which only a minimum of requests is admitted",
            format!("{HARD_PERCENT} %"),
            "requests in progress must still finish",
        ),
    ]
}

fn monitoring_limits() -> Vec<LimitRow> {
    use raft_store_core::agreement::{ROUND_INTERVAL_MS, ROUND_TIMEOUT_MS};
    use raft_store_core::audit::MAX_PRUNED;
    use woad_identity::events::{audit, rejection};
    vec![
        (
            "Interval between replica consistency checks",
            format_millis(ROUND_INTERVAL_MS),
            "the longest time that corruption goes undetected",
        ),
        (
            "Time to wait for the responses to a consistency check",
            format_millis(ROUND_TIMEOUT_MS),
            "a large state takes minutes to read",
        ),
        (
            "Interval between batches of rejected operations",
            format_duration(crate::rejection_audit::BATCH_INTERVAL),
            "a crash loses at most one interval's records",
        ),
        (
            "Distinct subjects and networks per batch of rejected operations",
            rejection::MAX_ORIGINS.to_string(),
            "a flood must not fill the log",
        ),
        (
            "Audit chains for which rejected operations are counted at a time",
            rejection::MAX_CHAINS.to_string(),
            "bounds memory",
        ),
        (
            "Characters of a rejected operation's subject",
            rejection::MAX_SUBJECT_CHARS.to_string(),
            "bounds memory and log size",
        ),
        (
            "Audit events between signed checkpoints",
            audit::CHECKPOINT_AFTER_EVENTS.to_string(),
            "bounds what could be rewritten undetected",
        ),
        (
            "Time between signed audit checkpoints",
            format_millis(audit::CHECKPOINT_AFTER_MS),
            "signing adds at most one log entry per minute",
        ),
        (
            "Audit events examined per search request",
            audit::MAX_SCANNED.to_string(),
            "the response gives the position at which to continue",
        ),
        ("Audit events pruned at a time", MAX_PRUNED.to_string(), "applying the entry removes each event by its key"),
        (
            "Maximum retention of audit events",
            format!("{} days", audit::MAX_KEEP_DAYS),
            "anything longer is effectively indefinite",
        ),
    ]
}

fn transaction_limits() -> Vec<LimitRow> {
    vec![
        (
            "Guards (conflict checks) per transaction",
            store::MAX_GUARDS.to_string(),
            "bounds the reads needed to apply a transaction",
        ),
        (
            "Mutations per transaction",
            store::MAX_MUTATIONS.to_string(),
            "bounds the writes needed to apply a transaction",
        ),
        (
            "Size of a transaction",
            format_bytes(store::MAX_ENTRY_BYTES),
            "a transaction must fit in one Raft append message",
        ),
        (
            "Transaction retries after conflicts",
            store::MAX_RETRIES.to_string(),
            "other requests keep writing the same record; the response is then 503",
        ),
        (
            "Deadline of a store request",
            format_duration(store::DEFAULT_DEADLINE),
            "callers time out after about this long",
        ),
        (
            "Latest deadline that a leader accepts",
            format_millis(store::MAX_DEADLINE_MS),
            "outcomes are retained only for a limited time",
        ),
        (
            "Retention of transaction outcomes",
            format_millis(store::OUTCOME_RETENTION_MS),
            "longer than the deadline plus resends",
        ),
        (
            "Transaction outcomes purged at a time",
            store::OUTCOME_PURGE_STEP.to_string(),
            "bounds the work of one entry after a pause",
        ),
        (
            "Write attempts in progress per node",
            store::MAX_IN_FLIGHT.to_string(),
            "beyond this, latency grows but throughput does not",
        ),
        (
            "Requests waiting to write per node",
            store::MAX_WAITING.to_string(),
            "waiting requests use memory; further ones get 503",
        ),
        (
            "Reads waiting for a quorum per node",
            store::MAX_READERS.to_string(),
            "waiting requests use memory; further ones get 503",
        ),
        (
            "Expired records deleted per transaction",
            store::SWEEP_STEP.to_string(),
            "lets other transactions run in between",
        ),
    ]
}

fn peer_limits() -> Vec<LimitRow> {
    use raft_store::limits::{
        ANONYMOUS_CONNECTIONS, FAILED_JOINS, HANDSHAKE_TIMEOUT, MAX_ANONYMOUS_BYTES, MAX_CONCURRENT_JOINS,
        MEMBER_CONNECTIONS,
    };
    let join_limit = format!("{}, plus {} per minute", FAILED_JOINS.burst, FAILED_JOINS.per_minute);
    vec![
        ("Connections on the peer port", MEMBER_CONNECTIONS.total.to_string(), "each member holds only a few"),
        (
            "Concurrent handshakes on the peer port",
            MEMBER_CONNECTIONS.fresh_per_source.to_string(),
            "a new one evicts the oldest",
        ),
        (
            "Handshake timeout on the peer port",
            format_duration(HANDSHAKE_TIMEOUT),
            "a handshake between members takes milliseconds",
        ),
        (
            "Connections without a certificate on the peer port",
            ANONYMOUS_CONNECTIONS.total.to_string(),
            "such connections can only send join requests",
        ),
        (
            "Connections without a certificate on the peer port, per IP address",
            ANONYMOUS_CONNECTIONS.per_source.to_string(),
            "a new one evicts the oldest",
        ),
        (
            "Size of a join request",
            format_bytes(MAX_ANONYMOUS_BYTES),
            "a join request contains only a certificate request and a token",
        ),
        ("Concurrent join requests", MAX_CONCURRENT_JOINS.to_string(), "further nodes try another member"),
        ("Failed join requests per IP address", join_limit, "a token cannot be guessed, but checking one has a cost"),
    ]
}

fn user_limits() -> Vec<LimitRow> {
    use woad_enrolment::group_request::MAX_PENDING;
    use woad_identity::authentication::password::MAX_PASSWORD_BYTES;
    use woad_identity::realms::realm::MAX_LOGO_BYTES;
    use woad_identity::tokens::scope_policy::{MAX_PATTERNS, MAX_POLICIES, MAX_POLICY_SCOPE_BYTES, MAX_POLICY_SCOPES};
    use woad_identity::users::group::{MAX_DEPTH, MAX_FULL_NAME, MAX_LEAF_NAME, MAX_MANAGERS, MAX_MEMBERSHIPS};
    use woad_identity::users::user::limits;
    vec![
        ("Characters of a user name", limits::USER_NAME.to_string(), "the size of INDIGO IAM's column"),
        ("Characters of a user's name or other text field", limits::TEXT.to_string(), "no real name is longer"),
        (
            "Size of a user's name or other text field",
            format_bytes(limits::TEXT_BYTES),
            "the same bound, regardless of script",
        ),
        ("Characters of an email address", limits::EMAIL.to_string(), "RFC 5321"),
        ("Email addresses per user", limits::EMAILS.to_string(), "each address needs an index entry"),
        ("Attributes per user", limits::ATTRIBUTES.to_string(), "the record is read for every token"),
        ("Roles or entitlements per user, each", limits::ROLES.to_string(), "allows for one per client"),
        ("Labels per user or group", limits::LABELS.to_string(), "the record is read for every token"),
        (
            "Certificates, keys or linked identities per user, each",
            limits::IDENTITIES.to_string(),
            "each needs index entries",
        ),
        (
            "Groups per user, including ancestor groups",
            MAX_MEMBERSHIPS.to_string(),
            "a transaction checks each group for conflicts",
        ),
        ("Nesting depth of groups", MAX_DEPTH.to_string(), "every level is read for a member's token"),
        ("Characters of a group's name", MAX_LEAF_NAME.to_string(), "the size of INDIGO IAM's column"),
        ("Characters of a group's full name", MAX_FULL_NAME.to_string(), "the size of INDIGO IAM's column"),
        ("Managers per group", MAX_MANAGERS.to_string(), "a larger number is not useful in practice"),
        ("Pending group requests per user", MAX_PENDING.to_string(), "an approver has to review each request"),
        (
            "Size of a password",
            format_bytes(MAX_PASSWORD_BYTES),
            "attackers must not be able to make hashing expensive",
        ),
        ("Scope policies per realm", MAX_POLICIES.to_string(), "every policy is read when a user's token is issued"),
        ("Scopes per policy", MAX_POLICY_SCOPES.to_string(), "each scope has to be compared"),
        ("Characters of a policy's scope", MAX_POLICY_SCOPE_BYTES.to_string(), "the size of INDIGO IAM's column"),
        (
            "Regular expressions in scope policies, per realm",
            MAX_PATTERNS.to_string(),
            "each expression has to be compiled",
        ),
        ("Size of a realm's logo", format_bytes(MAX_LOGO_BYTES), "it is stored in the replicated state"),
    ]
}

fn sign_in_limits() -> Vec<LimitRow> {
    use woad_identity::authentication::signin::{
        COUNTER_LIFETIME_MS, DEVICE_COOKIE_LIFETIME, FREE_ATTEMPTS_PER_ACCOUNT, FREE_ATTEMPTS_PER_DEVICE,
        FREE_ATTEMPTS_PER_NAME_AND_NETWORK, FREE_ATTEMPTS_PER_NETWORK, FREE_USER_CODE_ATTEMPTS, MAX_DELAY_MS,
    };
    use woad_identity::authentication::{csrf, one_time_link, session};
    use woad_identity::protocols::oauth::authorize;
    vec![
        (
            "Sign-in attempts without delay: per user name and network",
            FREE_ATTEMPTS_PER_NAME_AND_NETWORK.to_string(),
            "allows for typing errors",
        ),
        (
            "Sign-in attempts without delay: per browser in which the user has signed in before",
            FREE_ATTEMPTS_PER_DEVICE.to_string(),
            "allows for typing errors",
        ),
        (
            "Sign-in attempts without delay: per account",
            FREE_ATTEMPTS_PER_ACCOUNT.to_string(),
            "with the delays, at most 100 attempts are possible in twelve hours",
        ),
        (
            "Sign-in attempts without delay: per network",
            FREE_ATTEMPTS_PER_NETWORK.to_string(),
            "a whole institution may share one IP address",
        ),
        (
            "Wrong device user codes without delay: per user",
            FREE_USER_CODE_ATTEMPTS.to_string(),
            "allows for typing errors",
        ),
        (
            "Wrong device user codes without delay: per network",
            FREE_ATTEMPTS_PER_NETWORK.to_string(),
            "a whole institution may share one IP address",
        ),
        ("Maximum sign-in delay", format_millis(MAX_DELAY_MS), "no user is locked out permanently"),
        (
            "Time for which sign-in attempts are remembered",
            format_millis(COUNTER_LIFETIME_MS),
            "old typing errors must not delay a user",
        ),
        (
            "Lifetime of the cookie that identifies a browser in which the user has signed in",
            format_duration(DEVICE_COOKIE_LIFETIME),
            "a browser is forgotten after half a year without a sign-in",
        ),
        ("Sessions per user", session::MAX_SESSIONS.to_string(), "a new one evicts the least recently used"),
        (
            "Lifetime of a one-time link",
            format_duration(one_time_link::MAX_LIFETIME),
            "the link remains in the user's mailbox",
        ),
        ("Lifetime of a form", format_duration(csrf::MAX_FORM_AGE), "a page left open for the day still works"),
        (
            "Time that an authorization request waits for the user",
            format_duration(authorize::REQUEST_LIFETIME),
            "by then, the client has usually discarded its sign-in state",
        ),
    ]
}

fn grant_limits() -> Vec<LimitRow> {
    use woad_identity::clients::client::registration::{
        IDLE_LIFETIME_MS, MAX_CLIENTS_PER_USER, MAX_OWNERS, REGISTRATIONS_PER_HOUR, UNUSED_LIFETIME_MS,
    };
    use woad_identity::protocols::oauth::{code, device, refresh};
    vec![
        (
            "Lifetime of an authorization code",
            format_millis(code::CODE_LIFETIME_MS),
            "RFC 9700: a code that is not used immediately is probably stolen",
        ),
        (
            "Time for which a used authorization code is remembered",
            format_millis(code::USED_CODE_RETENTION_MS),
            "a second use revokes the tokens issued for it",
        ),
        (
            "Minimum time to redeem an approved device code",
            format_millis(device::APPROVED_LIFETIME_MS),
            "some devices poll infrequently",
        ),
        (
            "Time for which an expired device code is remembered",
            format_millis(device::EXPIRED_RETENTION_MS),
            "the device and the user are told the reason",
        ),
        (
            "Time for which a redeemed device code returns the same tokens",
            format_millis(device::RETRY_WINDOW_MS),
            "clients retry when a response is lost",
        ),
        (
            "Grace period of a rotated refresh token",
            format_millis(refresh::GRACE_MS),
            "clients retry when a response is lost",
        ),
        (
            "Refresh token families per user and client",
            refresh::MAX_FAMILIES_PER_CLIENT.to_string(),
            "a new one evicts the oldest",
        ),
        ("Refresh token families per user", refresh::MAX_FAMILIES.to_string(), "a new one evicts the oldest"),
        (
            "Clients registered per user",
            MAX_CLIENTS_PER_USER.to_string(),
            "a larger number indicates a misbehaving client",
        ),
        ("Owners per client", MAX_OWNERS.to_string(), "all are removed with the client, in one transaction"),
        (
            "Anonymous client registrations per network and hour",
            REGISTRATIONS_PER_HOUR.to_string(),
            "a whole institution may share one IP address",
        ),
        (
            "Size of client metadata",
            format_bytes(woad_oauth::MAX_METADATA_BYTES),
            "clients send less than a tenth of this",
        ),
        (
            "Lifetime of a dynamically registered client that is never used",
            format_millis(UNUSED_LIFETIME_MS),
            "some clients register at every start",
        ),
        (
            "Lifetime of a dynamically registered client after its last use",
            format_millis(IDLE_LIFETIME_MS),
            "the client is kept longer while it has valid refresh tokens",
        ),
    ]
}

fn client_key_limits() -> Vec<LimitRow> {
    use woad_http::client_keys::{MAX_KEY_SET_BYTES, REFETCH_INTERVAL, STALE_KEYS_GRACE};
    use woad_identity::clients::client::{LEEWAY_SECONDS, MAX_ASSERTION_BYTES, MAX_KEYS, MAX_LIFETIME_SECONDS};
    let keys = woad_outgoing::RequestPurpose::ClientKeys;
    let limits = woad_outgoing::ConcurrencyLimits::CLIENT_KEYS;
    let format_seconds = |seconds| format_duration(Duration::from_secs(seconds));
    vec![
        ("Size of a client assertion", format_bytes(MAX_ASSERTION_BYTES), "the same as for an access token"),
        (
            "Remaining lifetime of a client assertion",
            format_seconds(MAX_LIFETIME_SECONDS),
            "its ID is remembered for that long",
        ),
        (
            "Allowed clock skew of a client",
            format_seconds(LEEWAY_SECONDS),
            "clients' clocks are not exactly synchronised",
        ),
        ("Keys per client", MAX_KEYS.to_string(), "a client has two during a rotation"),
        ("Size of a fetched key set", format_bytes(MAX_KEY_SET_BYTES), "key sets are cached in memory"),
        (
            "Delay before a client's keys are fetched again",
            format_duration(REFETCH_INTERVAL),
            "anyone can send an assertion that matches no key",
        ),
        (
            "Time for which a client's cached keys are used while fetching fails",
            format_duration(STALE_KEYS_GRACE),
            "the client's server may be down",
        ),
        (
            "Timeout for fetching a client's keys",
            format_duration(keys.timeout()),
            "a request is blocked until the keys arrive",
        ),
        (
            "Concurrent requests for client keys",
            limits.connections.to_string(),
            "the servers are chosen by clients and may be slow",
        ),
        (
            "Concurrent requests for client keys, per server",
            limits.per_server.to_string(),
            "the server may never respond",
        ),
    ]
}

fn message_limits() -> Vec<LimitRow> {
    use woad_identity::events::outbox;
    use woad_identity::lifecycle::email_rate_limit;
    let webhooks = woad_outgoing::RequestPurpose::Webhooks;
    vec![
        ("Webhook timeout", format_duration(webhooks.timeout()), "the endpoint may never respond"),
        (
            "Concurrent emails",
            crate::jobs::MAX_CONCURRENT_EMAILS.to_string(),
            "few mail servers accept more connections from one sender",
        ),
        (
            "Concurrent emails, including those that the SMTP server has not finished 2 s after accepting the sender",
            crate::jobs::MAX_SMTP_CONNECTIONS.to_string(),
            "a slow recipient must not delay others",
        ),
        (
            "Concurrent webhooks",
            format!("{} to {}", woad_outgoing::MIN_DELIVERY_CONNECTIONS, crate::resources::MAX_DELIVERY_CONNECTIONS),
            "depends on the open file limit and the available memory",
        ),
        (
            "Concurrent webhooks per realm and server",
            crate::jobs::WEBHOOKS_PER_QUEUE.to_string(),
            "the server may never respond",
        ),
        (
            "Emails to one recipient triggered by anonymous requests",
            format!("{}, then one every 20 min", email_rate_limit::ADDRESS_BURST),
            "enough for a lost link, but not for a flood",
        ),
        (
            "Emails triggered by anonymous requests from one network",
            format!("{}, then one every 30 s", email_rate_limit::NETWORK_BURST),
            "a whole class may register from one network",
        ),
        (
            "Size of a custom email template",
            format_bytes(woad_enrolment::email::MAX_SOURCE_BYTES),
            "enough for any email of a readable length",
        ),
        (
            "Queued messages per realm and destination: urgent, notice, lifecycle, bulk",
            outbox::Priority::ALL
                .iter()
                .filter_map(|priority| Some(priority.budget()?.to_string()))
                .collect::<Vec<_>>()
                .join(", "),
            "a mail server outage must not fill the disks, and reminders must not crowd out password links",
        ),
        (
            "Size of a message's content",
            format_bytes(outbox::MAX_CONTENT_BYTES),
            "a message is written in the same transaction as its cause",
        ),
        (
            "Time for which delivery of a message is retried",
            format_duration(outbox::RETRY_PERIOD),
            "a server may be down over a long weekend",
        ),
        (
            "Time for which a finished message stays listed",
            format_duration(outbox::RETENTION),
            "an operator may need to check whether a message was delivered",
        ),
    ]
}

/// Formats a duration in the largest unit of which it is a whole number, such as `90 s`, `1 min` or `180 days`.
fn format_duration(duration: Duration) -> String {
    if duration.subsec_nanos() != 0 {
        return format!("{} s", duration.as_secs_f64());
    }
    match duration.as_secs() {
        86_400 => "1 day".to_owned(),
        seconds => format_in_largest_unit(seconds, &[(86_400, "days"), (3600, "h"), (60, "min")], "s"),
    }
}

fn format_millis(millis: u64) -> String {
    format_duration(Duration::from_millis(millis))
}

fn format_bytes(bytes: usize) -> String {
    format_in_largest_unit(bytes as u64, &[(1024 * 1024, "MiB"), (1024, "KiB")], "bytes")
}

/// Formats an amount in the first of `units` that divides it, or else in `base_unit`.
fn format_in_largest_unit(amount: u64, units: &[(u64, &str)], base_unit: &str) -> String {
    match units.iter().find(|(size, _)| amount.is_multiple_of(*size)) {
        Some((size, unit)) => format!("{} {unit}", amount / *size),
        None => format!("{amount} {base_unit}"),
    }
}

/// Renders the reference of fixed limits as Markdown.
#[must_use]
pub fn render_limits() -> String {
    let mut out = "# Limits\n\nThese limits are constants of the program and cannot be configured. This page is \
                   generated by\n`woad limits-reference`. Some features list further limits on their own pages, \
                   such as\n[VOMS](../administer/voms.md#limits) and \
                   [OpenID Federation](../administer/openid-federation.md#limits).\n\n\
                   A *network* is one IPv4 address or one IPv6 /56 prefix. The [glossary](glossary.md) defines the \
                   other terms.\n"
        .to_owned();
    for (heading, rows) in list_sections() {
        out.push_str(&["\n## ", heading, "\n\n| Limit | Value | Reason |\n|---|---|---|\n"].concat());
        for (name, value, reason) in rows {
            let cells = [name, value.as_str(), reason].map(super::escape_cell);
            out.push_str(&["| ", &cells.join(" | "), " |\n"].concat());
        }
    }
    out
}

#[cfg(test)]
mod tests {
    #[test]
    fn no_limit_of_the_store_is_missing() {
        let source = include_str!("../../../raft-store/core/src/limits.rs");
        let constants = source.lines().filter(|line| line.starts_with("pub const")).count();
        assert_eq!(super::transaction_limits().len(), constants);
    }

    #[test]
    fn values_are_formatted_in_the_largest_whole_unit() {
        let durations = [1500, 90_000, 60_000, 43_200_000, 86_400_000, 180 * 86_400_000].map(super::format_millis);
        assert_eq!(durations, ["1.5 s", "90 s", "1 min", "12 h", "1 day", "180 days"]);
        assert_eq!([1000, 65_536, 1_048_576].map(super::format_bytes), ["1000 bytes", "64 KiB", "1 MiB"]);
    }

    #[test]
    fn manual_matches_the_generated_reference() {
        let written = include_str!("../../../docs/reference/limits.md");
        assert!(written == super::render_limits(), "docs/reference/limits.md differs from `woad limits-reference`");
    }
}
