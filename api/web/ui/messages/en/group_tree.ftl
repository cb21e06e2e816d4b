# The group tree and the group detail page.
tree-title = Groups
tree-below-title = Subgroups of { $group }
tree-all = All groups
tree-new = New group
tree-search = Search groups
tree-top-count =
    { $count ->
        [one] { $number } top-level group
       *[other] { $number } top-level groups
    }
tree-count =
    { $count ->
        [0] No groups yet.
        [one] 1 group
       *[other] { $number } groups
    }
tree-found =
    { $count ->
        [0] No group has this in its name.
        [one] 1 group has this in its name.
       *[other] { $number } groups have this in their names.
    }
tree-group = Group
tree-further = Subgroups
tree-below =
    { $count ->
        [one] 1 group
       *[other] { $number } groups
    }
tree-below-one = below { $group }
tree-new-title = New group
tree-new-submit = Create group
tree-new-done = The group { $group } was created. You can now add members.

tree-unknown = There is no group of this name that you could choose.
tree-none-chosen = None

group-page-add = Add members
group-page-search = Search members
group-page-filter = Which members
group-page-all = All
group-page-soon = Expiring within two months
group-page-members =
    { $count ->
        [0] This group has no members yet.
        [one] 1 member
       *[other] { $number } members
    }
group-page-many =
    { $count ->
       *[other] More than { $number } members
    }
group-page-found =
    { $count ->
        [0] No member matches.
        [one] 1 member matches.
       *[other] { $number } members match.
    }
group-page-found-more = Not all members were searched. There may be more on the next page.
group-page-from = Starts on
group-page-waiting =
    { $count ->
        [one] 1 user wants to join
       *[other] { $number } users want to join
    }
group-page-decide = Review requests

group-page-end-title = Set an expiry date…
group-page-end = Save expiry date
group-page-remove = Remove from { $group }
group-page-no-users = Select at least one row first.
group-page-remove-title =
    { $count ->
        [one] Remove 1 user from the group?
       *[other] Remove { $number } users from the group?
    }
group-page-remove-below =
    { $count ->
        [0] They keep their accounts. There are too many for an “Undo” afterwards.
        [one] They leave 1 subgroup as well, and keep their accounts. There are too many for an “Undo” afterwards.
       *[other] They leave { $number } subgroups as well, and keep their accounts. There are too many for an “Undo” afterwards.
    }
group-page-removed = { $name } is no longer in { $group }.
group-page-was-out = { $name } was not in { $group } any more.
group-page-ends = { $name } has a new expiry date in { $group }.
group-page-was-ending = { $name } had this expiry date in { $group } already.
group-page-endless = { $name } stays in { $group } without an expiry date.
group-page-was-endless = { $name } had no expiry date in { $group }.
group-page-added = { $name } is in { $group } now.
group-page-was-in = { $name } was in { $group } already.
group-page-back = The change was undone.
group-page-not-back =
    { $count ->
        [one] One user’s membership could not be restored: something has changed since.
       *[other] The memberships of { $number } users could not be restored: something has changed since.
    }
group-page-not-gone = { $name } has left the group meanwhile.
group-page-not-above = { $name } is not in the parent group yet. Ask one of its managers.
group-page-not-longer = { $name } can't stay longer than in the parent group. Extend that membership first.
group-page-not-over = { $name }: this day has passed, or the membership in the parent group ends before.
group-page-not-many = { $name } is in too many groups.
group-page-not-outranked = { $name }: this group grants a role, so only an administrator can change its members. You can’t extend your own role.

group-page-add-title = Add members to { $group }
group-page-add-above = They join { $group } as well, if they are not in it yet.
group-page-add-who = Users to add
group-page-add-hint = Usernames or email addresses, one per line, or copied from an email or a spreadsheet.
group-page-add-submit = Add
group-page-add-no-users = Select users or paste a list.
group-page-add-many = At most { $count } users can be added at once.
group-page-add-unknown = No user matches: { $names }
tree-empty = No groups to show
tree-empty-text = Groups give their members roles and access to applications.
group-page-member-list = Members
group-page-membership = Membership
group-page-empty = No members to show
group-page-no-expiry = No expiry
group-page-selected = Selected members
group-page-add-list = Or paste a list
group-page-add-invite-hint = Usernames or email addresses, one per line. Addresses without an account are invited.
group-page-invite = Invite
group-page-invite-title = Invite new users to { $group }?
group-page-invite-text = These addresses have no account, and will get an invitation: { $addresses }
group-page-invite-known = Existing users to add immediately: { $count }
group-page-invite-submit = Add and invite
group-page-invite-no-expiry = An invitation can’t set an expiry date. Clear the date, or remove the addresses without an account: { $addresses }
group-page-manager-choose = Select a user from the matches.
group-page-no-managers = This group has no managers of its own.
group-page-no-subgroups = This group has no subgroups.
group-page-parent-hint = Leave empty for a top-level group.
group-page-danger = Danger zone
group-page-delete-hint = Before you delete the group, you see where it is used. Its members keep their accounts.
group-page-subject = Which user do you mean by “{ $text }”?

group-page-managers = Managers
group-page-all-members = All members of { $group }
group-page-manager-title = Add a manager to { $group }
group-page-manager-text = Managers add and remove the members of this group and its subgroups.
group-page-manager-who = User
group-page-manager-submit = Add a manager
group-page-manager-remove = Remove
group-page-manager-added = { $name } manages the group now.
group-page-manager-removed = { $name } no longer manages the group.
group-page-manager-is = { $name } manages the group already.
group-page-manager-is-not = { $name } no longer manages the group, or manages it through another group.
group-page-manager-gone = { $name }: something has changed meanwhile, so nothing was done.
group-page-manager-many = The group has as many managers as it can have. Remove one first.

group-page-all-below =
    { $count ->
       *[other] All { $number } subgroups
    }
group-page-more = More
group-page-full-name = Full name
group-page-name = Name
group-page-name-hint = Without the names of the parent groups.
group-page-description = Description
group-page-change = Edit group
group-page-change-description = Edit description
group-page-change-title = Edit { $group }
group-page-save = Save
group-page-saved = Saved.
group-page-name-taken = There is a group of this name already.
group-page-name-long = The full name would be too long, or there would be too many groups above each other.
group-page-name-below = This group has too many subgroups for a longer name.
group-page-invalid-name = Enter a name without a slash that does not begin with a dot.
group-page-invalid-description = The description is too long, or has characters that can't be shown.
group-page-new-below = New subgroup
group-page-labels = Labels
group-page-labels-change = Edit labels
group-page-labels-title = Labels of { $group }
group-page-labels-text = Applications can read labels. With wlcg.optional-group, the wlcg.groups claim lists the group only on request.
group-page-labels-hint = One per line, such as example.org/site=Bonn
group-page-invalid-label = A label is invalid or appears twice.

group-page-parent = Parent group
group-page-move = Move
group-page-move-title = Move { $group }
group-page-move-text = All subgroups move with it. Applications know it by its new full name.
group-page-move-is = The group was there already.
group-page-move-sure = Move { $group }?
group-page-move-joins =
    { $count ->
        [one] Its member joins { $group } as well, and stays in the current parent groups.
       *[other] Its { $count } members join { $group } as well, and stay in the current parent groups.
    }
group-page-moved = The group was moved.
group-page-move-cycle = A group can't be below itself.
group-page-move-below = This group has too many subgroups to be moved at once. Move those first.
group-page-move-members = This group has too many members to be moved at once, or one of them can't be in the parent group.

group-page-delete = Delete { $group }
group-page-delete-title = Delete { $group }?
group-page-delete-effect = The group and its memberships are deleted. This can't be undone.
group-page-delete-links = These invitation links stop working: { $list }.
group-page-delete-members =
    { $count ->
        [0] It has no members.
        [one] It has 1 member, whose account is kept.
       *[other] It has { $number } members, whose accounts are kept.
    }
group-page-delete-many =
    { $count ->
       *[other] It has more than { $number } members, whose accounts are kept.
    }
group-page-delete-below =
    { $count ->
        [one] 1 subgroup is deleted as well.
       *[other] { $number } subgroups are deleted as well.
    }
group-page-delete-policies =
    { $count ->
        [one] 1 scope policy for its members no longer has an effect.
       *[other] { $number } scope policies for its members no longer have an effect.
    }
group-page-delete-roles =
    { $count ->
        [one] Its members lose 1 role.
       *[other] Its members lose { $number } roles.
    }
group-page-delete-first =
    { $count ->
       *[other] More than { $number } groups are below this one. Delete or move some of them first.
    }
group-page-deleted = { $group } is deleted.
group-page-not-deleted = The group is still there: something below it has changed, or only an administrator can delete it.
referrers-reject = It cannot be deleted while it is used here: { $list }.
referrers-cascade = Deleting it also removes: { $list }.
referrer-setting = setting { $name }
referrer-source = identity source { $name }
referrer-scope-policy = scope policy { $name }
referrer-exchange-policy = token exchange policy { $name }
referrer-cedar = policies of { $name }
referrer-subscription = event subscription { $name }
referrer-organisation = organisation { $name }
referrer-vo = virtual organisation { $name }
referrer-custom-claim = custom claim { $name }
referrer-client = entry in application { $name }
referrer-role = role “{ $name }”
referrer-assignment = assignment of role “{ $name }”
group-name-locked = A virtual organisation or an identity source finds this group by its name, so it cannot be renamed or moved.
group-name-not-migrated = This group can be renamed or moved once the operators have finished the upgrade.
group-name-reserved = A setting or policy refers to a missing group of this name. Choose another name, or ask an administrator.
group-name-in-policy = An application’s policy names this group or a subgroup. Ask an administrator to rename or move it.
group-name-is-id = This name is the ID of another group. Choose another name.
referrer-sign-in-rule = sign-in rule { $name }
referrer-hook = hook { $name }
