# Group membership requests: the pages for members and for approvers.
groups-none = You are not in any group yet.
groups-managed = You manage it
groups-until = Until
groups-leave = Leave
groups-leave-title = Leave { $group }?
groups-leave-text = You lose the access that this group gives you. To join again, you need a manager’s approval.
groups-leave-below =
    { $count ->
        [one] You also leave the group below it that you are in.
       *[other] You also leave the { $count } groups below it that you are in.
    }
groups-leave-submit = Leave the group
groups-left = You are no longer in { $group }.
groups-leave-mandatory = You cannot leave { $group } yourself, because restrictions apply to its members. Ask a manager of the group or an administrator.
groups-leave-from-source = Your membership in { $group } comes from the service that manages your account. It has to be ended there.
groups-title = Join a group
groups-text = Groups give you access to applications and data. Their managers approve requests to join.
groups-notes = Why do you want to join?
groups-notes-hint = The group’s managers read this.
groups-ask = Send request
groups-join-title = Request to join { $group }
groups-request = Request to join
groups-search = Group name
groups-found =
    { $count ->
        [one] { $count } group
       *[other] { $count } groups
    }
groups-no-match = No groups found
groups-previous = Previous groups
groups-next = More groups
groups-badge-member = Member
groups-badge-requested = Requested
groups-unknown = There is no group of this name.
groups-member = You are in this group already.
groups-asked = You have asked to join this group already.
groups-too-many = You have too many pending requests. Withdraw one, or try again later.
groups-too-early = This is not possible yet: the organisation's servers are being upgraded.
groups-own = Your requests
groups-pending = Awaiting approval
groups-approved = You are in the group.
groups-rejected = Declined: { $reason }
groups-revoke = Withdraw
groups-done-asked = Your request was sent to the group’s managers.
groups-done-revoked = The request is withdrawn.

group-requests-title = Membership requests
group-requests-count =
    { $count ->
        [0] No requests need your decision.
        [one] 1 request needs your decision.
       *[other] { $count } requests need your decision.
    }
group-requests-found =
    { $count ->
        [0] No request matches.
        [one] 1 request matches.
       *[other] { $count } requests match.
    }
group-requests-search = Name, email or group
group-requests-more = There are more. They appear here as you decide on these.
group-requests-ends = Membership expires on
group-requests-ends-hint = The last day in the group. Leave empty for no expiry.
group-requests-invalid-date = Enter a date such as 2027-01-31.
group-requests-reason-hint = Required for a rejection. The user sees it.
group-requests-no-reason = Enter a reason for the user.
group-requests-approved = { $name } is in the group { $group }.
group-requests-rejected = { $name } was rejected for the group { $group }.
group-requests-still = { $name } still waits for the group { $group }. Only an administrator can decide this, or the day has passed.
group-requests-gone = A request is gone: the person has withdrawn it.

group-ends-title = Memberships that expire soon
group-ends-count =
    { $count ->
        [0] No membership in this group ends within two months.
        [one] 1 membership in this group ends within two months.
       *[other] { $count } memberships in this group end within two months.
    }
group-ends-until = Expires on
group-ends-new = New expiry date
group-ends-extend = Extend
group-ends-done = The memberships are extended.
group-ends-partly = Only some of the selected memberships were extended ({ $count }).
group-ends-above = Nobody can stay longer than in the parent group. A membership there has to be extended first.
group-ends-above-day = Nobody can stay longer than in the parent group. Choose { $day } or earlier, or have the membership there extended first.
group-ends-not-later = Choose a day that is later than the last day now.
group-ends-left = A user has left the group meanwhile.
