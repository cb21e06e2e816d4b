//! `/account`: a user's profile, their sign-in methods, and the data stored about them. Their groups are on a separate
//! page.

mod approvals;
mod data;
mod email;
mod groups;
mod identities;
mod join;
mod leave;
mod logins;
mod password;
mod person;
mod profile;
mod recent;
mod sessions;
mod show;
mod ssh_keys;

pub(crate) use approvals::remove as remove_approval;
pub(crate) use data::download as download_data;
pub(crate) use email::{
    ask as ask_for_address, confirm as confirm_address, show as show_address, show_link as show_address_link,
};
pub(crate) use groups::{show as show_groups, submit as change_groups};
pub(crate) use logins::{link as link_login, show_link as show_login_link, unlink as unlink_login};
pub(crate) use password::change as change_password;
pub(crate) use profile::{change as change_profile, show as show_profile};
pub(crate) use sessions::{end as end_session, end_all as end_all_sessions};
pub(crate) use show::{Said, draw, show};
pub(crate) use ssh_keys::{add as add_ssh_key, remove as remove_ssh_key, show as show_ssh_keys};
