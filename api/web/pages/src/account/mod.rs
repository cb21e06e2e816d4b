//! `/account`: the pages on which users manage their profile, sign-in methods, tokens and groups.

pub(crate) mod certificate_request;
mod certificates;
mod deletion;
mod email;
mod export;
mod group_directory;
mod groups;
mod identity_rows;
mod join_group;
mod leave_group;
mod legacy_revoke_consent;
mod linked_accounts;
pub(crate) mod online_ca;
mod page_layout;
mod password;
mod profile;
mod recent_login;
mod security;
mod sessions;
mod show;
mod ssh_keys;
mod summary;
mod tokens;

#[cfg(test)]
mod deletion_test;
#[cfg(test)]
mod tokens_test;

pub(crate) use certificates::{delete_proxies, render as render_certificates, show as show_certificates};
pub(crate) use deletion::{cancel as cancel_deletion, show as show_deletion, submit as request_deletion};
pub(crate) use email::{
    confirm as confirm_email_change, request_change as request_email_change, show as show_email_change,
    show_link as show_email_change_link,
};
pub(crate) use export::download_data;
pub(crate) use groups::{show as show_groups, submit as change_groups};
pub(crate) use legacy_revoke_consent::remove as revoke_consent;
pub(crate) use linked_accounts::{link_account, show_link_account, unlink_account};
pub(crate) use password::change_password;
pub(crate) use profile::{change_profile, show as show_profile};
pub(crate) use security::show as show_security;
pub(crate) use sessions::{terminate as terminate_session, terminate_all as terminate_all_sessions};
pub(crate) use show::show;
pub(crate) use ssh_keys::{add as add_ssh_key, remove as remove_ssh_key, show as show_ssh_keys};
pub(crate) use tokens::{revoke as revoke_token, show as show_tokens};
