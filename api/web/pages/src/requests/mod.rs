//! `/requests`: whoever may decide on registrations does so, singly or many at once, and invites people.

mod decide;
mod invitations;
mod invite;
mod line;
mod one;
mod outcome;
mod show;
mod tabs;

pub(crate) use decide::submit as decide;
pub(crate) use invitations::show as show_invitations;
pub(crate) use invite::submit as invite;
pub(crate) use one::{show as show_one, submit as change_one};
pub(crate) use show::show;
pub(crate) use tabs::{Tab, tabs};

/// How many registrations a page shows: so many can be decided on at once.
const LISTED: usize = 50;
