# The search box in the page header, and its results.
search-title = Find somebody or something
search-text = Name, address or group
search-none = Nothing that you may see has these words in its name.
search-groups =
    { $count ->
        [one] 1 group
       *[other] { $number } groups
    }
search-applications =
    { $count ->
        [one] 1 application
       *[other] { $number } applications
    }
search-all-users = Show all these people
search-all-groups = Show all these groups
search-all-applications = Show all these applications
