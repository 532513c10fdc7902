// Makes the theme's search work in a page that was opened from a disk. Such a page may load scripts,
// but may neither fetch the index nor start a worker from a file. So hooks/offline_search.py has
// written both as scripts, which define `__index` and `searchWorkerSource`.

// Material 8 takes the index from here. Material 9 reads `__index` by itself.
var __search = { index: Promise.resolve(__index) };

// The search is the only worker of the site.
window.Worker = class extends Worker {
  constructor() {
    super(URL.createObjectURL(new Blob([searchWorkerSource], { type: "text/javascript" })));
  }

  // People paste error messages and options, in which the search would take these for operators.
  postMessage(message) {
    const isQuery = typeof message.data === "string";
    const data = isQuery ? message.data.replace(/[:^~]|(^| )[-+]+/g, " ") : message.data;
    super.postMessage({ ...message, data });
  }
};
