//! The attributes that a realm adds to each user at `/scim`, like INDIGO IAM's `scim.include_…` settings.

use crate::users::user::{Attribute, Label};

/// The additional attributes that SCIM responses include.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScimInclude {
    /// `authorities`: the user's authorities, such as administrator.
    pub authorities: bool,
    /// `managed-groups`: the groups that the user manages.
    pub managed_groups: bool,
    attributes: Vec<String>,
    labels: Vec<(String, String)>,
}

/// The error for an entry that names nothing that can be included.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown entry `{0}`: expected authorities, managed-groups, attribute:NAME, label:NAME or label:PREFIX/NAME")]
pub struct InvalidScimIncludeError(pub String);

impl ScimInclude {
    /// Parses a list such as `authorities attribute:nickname label:hr.cern/status`.
    ///
    /// # Errors
    /// When an entry is unknown.
    pub fn parse(text: &str) -> Result<Self, InvalidScimIncludeError> {
        let mut include = Self::default();
        for entry in text.split_whitespace() {
            let name_after = |kind: &str| entry.strip_prefix(kind).filter(|name| !name.is_empty());
            if entry == "authorities" {
                include.authorities = true;
            } else if entry == "managed-groups" {
                include.managed_groups = true;
            } else if let Some(name) = name_after("attribute:") {
                include.attributes.push(name.to_owned());
            } else if let Some(name) = name_after("label:") {
                let (prefix, name) = name.rsplit_once('/').unwrap_or(("", name));
                include.labels.push((prefix.to_owned(), name.to_owned()));
            } else {
                return Err(InvalidScimIncludeError(entry.to_owned()));
            }
        }
        Ok(include)
    }

    /// Returns whether this attribute is included.
    #[must_use]
    pub fn includes_attribute(&self, attribute: &Attribute) -> bool {
        self.attributes.contains(&attribute.name)
    }

    /// Returns whether this label is included.
    #[must_use]
    pub fn includes_label(&self, label: &Label) -> bool {
        self.labels.iter().any(|(prefix, name)| *prefix == label.prefix && *name == label.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn realm_selects_the_attributes_included_for_users() {
        let include = ScimInclude::parse("authorities attribute:nickname  label:hr.cern/status label:vo").unwrap();
        assert!(include.authorities && !include.managed_groups);
        let label = |prefix: &str, name: &str| Label { prefix: prefix.into(), name: name.into(), ..Default::default() };
        assert!(include.includes_label(&label("hr.cern", "status")) && include.includes_label(&label("", "vo")));
        assert!(!include.includes_label(&label("", "status")));
        assert_eq!(ScimInclude::parse("passwords"), Err(InvalidScimIncludeError("passwords".into())));
    }
}
