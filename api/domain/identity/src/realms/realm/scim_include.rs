//! The attributes that a realm adds to each user at `/scim`, like INDIGO IAM's `scim.include_…` settings.

use crate::user::{Attribute, Label};

/// The additional attributes that SCIM responses include.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Include {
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
pub struct InvalidInclude(pub String);

impl Include {
    /// Parses a list such as `authorities attribute:nickname label:hr.cern/status`.
    ///
    /// # Errors
    /// When an entry is unknown.
    pub fn parse(text: &str) -> Result<Self, InvalidInclude> {
        let mut include = Self::default();
        for word in text.split_whitespace() {
            let named = |kind: &str| word.strip_prefix(kind).filter(|name| !name.is_empty());
            if word == "authorities" {
                include.authorities = true;
            } else if word == "managed-groups" {
                include.managed_groups = true;
            } else if let Some(name) = named("attribute:") {
                include.attributes.push(name.to_owned());
            } else if let Some(name) = named("label:") {
                let (prefix, name) = name.rsplit_once('/').unwrap_or(("", name));
                include.labels.push((prefix.to_owned(), name.to_owned()));
            } else {
                return Err(InvalidInclude(word.to_owned()));
            }
        }
        Ok(include)
    }

    /// Returns whether this attribute is included.
    #[must_use]
    pub fn shows_attribute(&self, attribute: &Attribute) -> bool {
        self.attributes.contains(&attribute.name)
    }

    /// Returns whether this label is included.
    #[must_use]
    pub fn shows_label(&self, label: &Label) -> bool {
        self.labels.iter().any(|(prefix, name)| *prefix == label.prefix && *name == label.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_realm_says_what_people_are_shown_with() {
        let include = Include::parse("authorities attribute:nickname  label:hr.cern/status label:vo").unwrap();
        assert!(include.authorities && !include.managed_groups);
        let label = |prefix: &str, name: &str| Label { prefix: prefix.into(), name: name.into(), ..Default::default() };
        assert!(include.shows_label(&label("hr.cern", "status")) && include.shows_label(&label("", "vo")));
        assert!(!include.shows_label(&label("", "status")));
        assert_eq!(Include::parse("passwords"), Err(InvalidInclude("passwords".into())));
    }
}
