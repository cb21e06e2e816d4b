//! The limits of requests, with their reasons. Those of resources, filters and lists are [`woad_scim_resources::limits`].

/// Lists that are made at once: each holds a core for a while, and a node has other things to do. The others wait.
pub(crate) const MAX_LISTS: usize = 4;
/// Values of one attribute while a PATCH is applied: ten times as many as a record holds, since each is compared with
/// all.
pub(crate) const MAX_VALUES: usize = 100;
/// Values and objects within each other in a body: no resource has a third of this.
pub(crate) const MAX_JSON_DEPTH: usize = 16;

/// Everything above, for the configuration reference: name, value, reason.
pub const TABLE: &[(&str, &str, &str)] = &[
    ("SCIM: searches at once that look at everybody", "4", "a node has other things to do; the others wait"),
    ("SCIM: values of an attribute in a PATCH", "100", "each is compared with all; a record holds 10"),
    ("SCIM: depth of a body", "16", "no resource has a third of this"),
];

#[cfg(test)]
mod tests {
    #[test]
    fn no_limit_is_missing_in_the_table() {
        let source = include_str!("limits.rs");
        let constants = source.lines().filter(|line| line.starts_with("pub(crate) const MAX_")).count();
        assert_eq!(super::TABLE.len(), constants);
    }
}
