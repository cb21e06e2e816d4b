//! Limits on resources, filters and lists, and their reasons.

/// The maximum length of a filter in bytes. No client sends a tenth of this.
pub const MAX_FILTER_BYTES: usize = 8 * 1024;
/// The maximum nesting of parentheses and brackets. Parsing and evaluation recurse to this depth.
pub const MAX_FILTER_DEPTH: usize = 32;
/// The maximum number of comparisons in a filter. Each is evaluated for every scanned resource.
pub const MAX_FILTER_TERMS: usize = 64;
/// The maximum length of a path or attribute name in bytes. It is three times the longest supported name.
pub const MAX_PATH_BYTES: usize = 1024;
/// The maximum number of resources in a page. A user with every attribute takes about 10 KiB.
pub const MAX_COUNT: usize = 100;
/// The maximum number of attributes that a request may name. The schema has fewer attributes.
pub const MAX_ATTRIBUTES: usize = 100;
/// The maximum number of records read for a filter or sort order that neither an index nor the in-memory lists can
/// serve: about 100 ms of CPU time.
pub const MAX_SCANNED: usize = 10_000;
/// The maximum number of records counted for an unfiltered, unsorted list while the in-memory lists are being built:
/// about 500 ms of CPU time.
pub const MAX_COUNTED: usize = 100_000;
/// The maximum number of members returned for a group when they were not explicitly requested.
pub const MAX_DEFAULT_MEMBERS: usize = 1000;
/// The maximum number of members in one response: about 2 MiB.
pub const MAX_MEMBERS: usize = 10_000;
/// The maximum total number of memberships scanned for a filter or sort order: about 200 ms of CPU time.
pub const MAX_MEMBERSHIPS_SCANNED: usize = 30_000;
/// The maximum number of memberships that one transaction adds or removes. A transaction holds 1024 guards and
/// mutations, and each membership takes four of them, or more deep in the group tree.
pub const MAX_MEMBER_CHANGES: usize = 100;
/// The maximum number of operations in a PATCH: more than twice the number of attributes to change.
pub const MAX_OPERATIONS: usize = 200;
/// The maximum number of purge steps that a delete request waits for; a job does the rest.
pub const MAX_PURGE_STEPS: usize = 4;

/// The limits above as (name, value, reason), for the limits reference.
pub const TABLE: &[(&str, &str, &str)] = &[
    ("Filter length", "8 KiB", "at least ten times what clients send"),
    ("Nesting depth of a filter", "32", "parsing and evaluation recurse to this depth"),
    ("Comparisons per filter", "64", "each is evaluated for every scanned resource"),
    ("Length of a path or attribute name", "1 KiB", "three times the longest supported attribute name"),
    ("Resources per page", "100", "bounds the size of a response"),
    ("Attributes named in a request", "100", "more than the number of attributes in the schema"),
    (
        "Resources scanned to filter or sort by attributes other than names, email addresses, `active` \
         and timestamps",
        "10000",
        "bounds the CPU time of a request; use a cursor to go further",
    ),
    (
        "Resources counted while a node builds its in-memory lists after starting",
        "100000",
        "bounds the CPU time of a request; above this, the response is 503",
    ),
    (
        "Group members returned when the request does not ask for them",
        "1000",
        "a group is read more often than its members; a larger group is returned without any members",
    ),
    ("Members per response", "10000", "bounds the size of a response"),
    ("Memberships scanned without an index", "30000", "bounds the CPU time of a request"),
    (
        "Members added or removed atomically",
        "100",
        "each takes four or more of a transaction's 1024 records; /scim/v2 applies more in steps",
    ),
    ("Operations per PATCH", "200", "twice the number of attributes; operations that name members by ID do not count"),
    (
        "Cleanup transactions before `DELETE /Users/{id}` responds",
        "4",
        "a background job removes the remaining records",
    ),
];

#[cfg(test)]
mod tests {
    #[test]
    fn table_lists_every_limit() {
        let source = include_str!("limits.rs");
        let constants = source.lines().filter(|line| line.starts_with("pub const MAX_")).count();
        assert_eq!(super::TABLE.len(), constants);
    }
}
