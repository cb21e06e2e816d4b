//! The options of a SCIM target, as the API accepts and shows them.

use raft_store_core::ClusterLevel;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_authorization::AuthorizationError;
use woad_identity::events::subscription::{ScimOptions, Subscription};

/// The options of a SCIM target. An option that a request omits keeps its value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ScimSettings {
    /// Send the selected groups and their members. Default for a new subscription: true.
    pub send_groups: Option<bool>,
    /// Update users with PATCH instead of PUT. Default for a new subscription: true.
    pub patch: Option<bool>,
    /// Take over an active account, or a group, that the target already has under the same name.
    pub adopt: Option<bool>,
    /// Delete nothing at the target: deactivate a deleted user, and empty a group that is no longer selected.
    pub keep_deleted: Option<bool>,
    /// Send a user's verified email address as their user name.
    pub email_as_user_name: Option<bool>,
}

impl ScimSettings {
    pub(super) const fn from_stored(options: ScimOptions) -> Self {
        Self {
            send_groups: Some(options.send_groups),
            patch: Some(options.patch),
            adopt: Some(options.adopt),
            keep_deleted: Some(options.keep_deleted),
            email_as_user_name: Some(options.email_as_user_name),
        }
    }

    /// Returns the options to store for a subscription, or `None` if all are off.
    pub(super) fn apply(
        self,
        old: Option<&Subscription>,
        level: ClusterLevel,
    ) -> Result<Option<ScimOptions>, AuthorizationError> {
        let is_available = level >= ClusterLevel::RELEASE_0_4;
        let defaults = ScimOptions { send_groups: is_available, patch: is_available, ..ScimOptions::default() };
        let old = old.map_or(defaults, |old| old.scim.unwrap_or_default());
        let new = ScimOptions {
            send_groups: self.send_groups.unwrap_or(old.send_groups),
            patch: self.patch.unwrap_or(old.patch),
            adopt: self.adopt.unwrap_or(old.adopt),
            keep_deleted: self.keep_deleted.unwrap_or(old.keep_deleted),
            email_as_user_name: self.email_as_user_name.unwrap_or(old.email_as_user_name),
        };
        match Some(new).filter(|new| *new != ScimOptions::default()) {
            Some(_) if !is_available => Err(AuthorizationError::UpgradeNotFinalised),
            options => Ok(options),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_and_patch_are_defaults_only_for_new_subscriptions_of_an_upgraded_cluster() {
        let unchanged = ScimSettings::default();
        let new = unchanged.apply(None, ClusterLevel::RELEASE_0_4).unwrap().unwrap();
        assert!(new.send_groups && new.patch && !new.adopt);
        assert_eq!(unchanged.apply(Some(&Subscription::default()), ClusterLevel::RELEASE_0_4).unwrap(), None);
        assert_eq!(unchanged.apply(None, ClusterLevel::RELEASE_0_3).unwrap(), None);
        assert!(ScimSettings { adopt: Some(true), ..unchanged }.apply(None, ClusterLevel::RELEASE_0_3).is_err());
    }
}
