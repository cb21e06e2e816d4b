//! The caller and the arguments of an operation. Arguments are numbered from zero, in the order of the template.

use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::RoleName;
use woad_identity::users::group::MembershipPeriod;
use woad_identity::{Caller, ClientId, GroupId, SourceId, UserId};

use crate::model::{Authority, Facts};
use crate::outcome::{StepResult, rejected, require};
use crate::script::Step;
use crate::simulation::Checking;
use crate::world::{DAY_MS, Secret, SecretKind, World};

pub(crate) struct Call<'a> {
    pub(crate) step: &'a Step,
    pub(crate) caller: Caller,
    pub(crate) authority: &'a Authority,
    /// The state before the operation.
    pub(crate) facts: &'a Facts,
    pub(crate) checking: Checking,
}

impl Call<'_> {
    pub(super) fn word(&self, index: usize) -> &str {
        &self.step.arguments[index]
    }

    /// Returns the user who performs the step.
    pub(super) fn actor(&self) -> StepResult<UserId> {
        require(self.authority.user, "such user")
    }

    /// Returns the actor's most recent secret of a kind.
    pub(super) fn secret(&self, world: &World, kind: SecretKind) -> StepResult<Secret> {
        world.wallet.latest(self.actor()?, kind)
    }

    pub(super) fn user(&self, index: usize) -> StepResult<UserId> {
        require(self.facts.find_user(self.word(index)), "such user")
    }

    pub(super) fn group(&self, index: usize) -> StepResult<GroupId> {
        require(self.facts.find_group(self.word(index)), "such group")
    }

    pub(super) fn group_name(&self, index: usize) -> StepResult<&str> {
        Ok(&self.facts.group_names[&self.group(index)?])
    }

    pub(super) fn holder(&self, index: usize) -> StepResult<RoleHolder> {
        self.user(index).map(RoleHolder::User).or_else(|_| self.group(index).map(RoleHolder::Group))
    }

    pub(super) fn client(&self, index: usize) -> StepResult<ClientId> {
        ClientId::parse(self.word(index)).map_err(rejected)
    }

    pub(super) fn source(&self, index: usize) -> StepResult<SourceId> {
        SourceId::parse(self.word(index)).map_err(rejected)
    }

    pub(super) fn role(&self, index: usize) -> StepResult<RoleName> {
        RoleName::parse(self.word(index)).map_err(rejected)
    }

    /// Returns the email address that belongs to a user name.
    pub(super) fn address(&self, index: usize) -> String {
        format!("{}@example.org", self.word(index))
    }

    pub(super) fn period(&self, index: usize) -> MembershipPeriod {
        let day = |days: &str| self.facts.now + days.parse::<u64>().unwrap() * DAY_MS;
        match self.word(index).split('-').collect::<Vec<_>>()[..] {
            ["for", days, _] => MembershipPeriod { starts_ms: 0, expires_ms: day(days) },
            ["after", days, _] => MembershipPeriod { starts_ms: day(days), expires_ms: 0 },
            _ => MembershipPeriod::PERMANENT,
        }
    }

    pub(super) fn end_time(&self, index: usize) -> Option<u64> {
        Some(self.period(index).expires_ms).filter(|end| *end != 0)
    }
}
