//! `/requests/groups`: group managers decide who joins their groups, and for how long.

mod approve_reject;
mod expiring;
mod show;

pub(crate) use approve_reject::submit as decide;
pub(crate) use expiring::{show as show_expiring, submit as extend};
pub(crate) use show::show;
