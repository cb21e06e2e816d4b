//! `/account`: a user's profile, their sign-in methods, and the data stored about them. Their groups are on a separate
//! page.

mod consents;
mod email;
mod export;
mod groups;
mod identities;
mod join_group;
mod leave_group;
mod linked_accounts;
mod password;
mod profile;
mod recent_login;
mod sessions;
mod show;
mod ssh_keys;
mod summary;

pub(crate) use consents::remove as remove_approval;
pub(crate) use email::{
    confirm as confirm_address, request_change as ask_for_address, show as show_address, show_link as show_address_link,
};
pub(crate) use export::download_data;
pub(crate) use groups::{show as show_groups, submit as change_groups};
pub(crate) use linked_accounts::{link as link_login, show_link as show_login_link, unlink as unlink_login};
pub(crate) use password::change_password;
pub(crate) use profile::{change_profile, show as show_profile};
pub(crate) use sessions::{terminate as end_session, terminate_all as end_all_sessions};
pub(crate) use show::{AccountPageState, render, show};
pub(crate) use ssh_keys::{add as add_ssh_key, remove as remove_ssh_key, show as show_ssh_keys};
