// Sends the answer on to the application, which otherwise the person does by the button.
"use strict";

document.getElementById("answer").submit();
